# unit/type/list begins with tests of how lists are compressed, and makes the nodes of lists small for the others. The
# model's lists have no such settings. Here is the last block of that file, with the default size of nodes.
set file [open tests/unit/type/list.tcl]
set tests [read $file]
close $file
set found [regsub {^.*\nstart_server \{\s*tags \{"list"\}\s*overrides \{[^\}]*\}} $tests "start_server \{tags list" tests]
if {!$found} {
    error "tests/unit/type/list.tcl has no block with the tag list"
}
eval $tests
