source [file join [file dirname [info script]] without_aof.tcl]
run_without_aof unit/type/stream
