//! Sends each command to the master of its key in a Redis Cluster.

use ::redis::aio::ConnectionLike;
use ::redis::{Arg, Cmd, ErrorKind, Pipeline, RedisError, RedisResult, Value, cmd};
use bytes::Bytes;
use fencepost_core::machine::NodeId;
use fencepost_redis::model::address;
use fencepost_redis::model::cluster::key_slot;
use fencepost_redis::model::command_facts::first_key;

use super::{Connection, ConnectionManager};

/// Source: the `redis` crate, `RetryParams`, `DEFAULT_RETRIES`.
const MOST_REDIRECTIONS: u32 = 16;

/// What a client knows of a cluster.
#[derive(Default)]
pub(super) struct Slots {
    /// The first and the last slot of each range, with its master. The list is empty until a node has answered.
    ranges: Vec<(u16, u16, NodeId)>,
    /// The place of the node that is asked first. It has answered last time.
    source: usize,
}

fn words(command: &Cmd) -> Vec<Bytes> {
    let word =
        |it| if let Arg::Simple(word) = it { Bytes::copy_from_slice(word) } else { "0".into() };
    command.args_iter().map(word).collect()
}

fn slot_of(command: &Cmd) -> Option<u16> {
    first_key(&words(command)).map(key_slot)
}

fn is_moved(error: &RedisError) -> bool {
    error.code() == Some("MOVED")
}

impl ConnectionManager {
    pub(super) async fn command_in_cluster(&self, command: &Cmd) -> RedisResult<Value> {
        let ask = async |it: &mut Connection| it.req_packed_command(command).await;
        let words = words(command);
        let is_for_all = ["script", "wait", "flushall", "flushdb"]
            .iter()
            .any(|name| words.first().is_some_and(|it| it.eq_ignore_ascii_case(name.as_bytes())));
        if !is_for_all {
            return self.ask_master(first_key(&words).map_or(0, key_slot), ask).await;
        }
        let mut ranges = self.ranges().await?;
        ranges.sort_by_key(|it| it.2);
        ranges.dedup_by_key(|it| it.2);
        let mut result = Value::Nil;
        for (slot, ..) in ranges {
            // `WAIT` counts the replicas of the master that has the fewest.
            result = match (result, self.ask_master(slot, ask).await?) {
                (Value::Int(least), Value::Int(count)) => Value::Int(least.min(count)),
                (_, reply) => reply,
            };
        }
        Ok(result)
    }

    pub(super) async fn pipeline_in_cluster(
        &self,
        pipeline: &Pipeline,
        offset: usize,
        count: usize,
    ) -> RedisResult<Vec<Value>> {
        let mut slots = pipeline.cmd_iter().filter_map(slot_of);
        let slot = slots.next().unwrap_or_default();
        if slots.any(|it| it != slot) {
            return Err((ErrorKind::Client, "the keys of a pipeline are in several slots").into());
        }
        let ask = async |it: &mut Connection| {
            let replies = it.req_packed_commands(pipeline, offset, count).await?;
            let moved =
                replies.iter().filter_map(|it| it.clone().extract_error().err()).find(is_moved);
            moved.map_or(Ok(replies), Err)
        };
        self.ask_master(slot, ask).await
    }

    /// Only `MOVED` repeats a request, since that server has not run it.
    async fn ask_master<T>(
        &self,
        slot: u16,
        ask: impl AsyncFn(&mut Connection) -> RedisResult<T>,
    ) -> RedisResult<T> {
        let mut redirections = 0;
        loop {
            let range = self.ranges().await?.into_iter().find(|it| (it.0..=it.1).contains(&slot));
            let error = match range.map(|it| self.node().name_of(it.2)) {
                Some(master) => match self.ask_server(master, &ask).await {
                    Ok(reply) => return Ok(reply),
                    Err(error) => error,
                },
                None => (ErrorKind::ClusterConnectionNotFound, "no master has the slot").into(),
            };
            let is_stale = is_moved(&error) || matches!(error.code(), None | Some("CLUSTERDOWN"));
            if is_stale {
                self.connections().slots.borrow_mut().ranges.clear();
            }
            redirections += 1;
            if !is_moved(&error) || redirections > MOST_REDIRECTIONS {
                return Err(error);
            }
        }
    }

    async fn ask_server<T>(
        &self,
        server: &str,
        ask: &impl AsyncFn(&mut Connection) -> RedisResult<T>,
    ) -> RedisResult<T> {
        let reply = ask(&mut self.current(Some(server)).await?).await;
        if reply.as_ref().is_err_and(RedisError::is_timeout) {
            self.connections().close(Some(server));
        }
        reply
    }

    /// Asks the nodes in turn for the slots, unless they are known.
    async fn ranges(&self) -> RedisResult<Vec<(u16, u16, NodeId)>> {
        let slots = &self.connections().slots;
        let servers = Vec::from_iter(self.node().servers());
        let ask = async |it: &mut Connection| cmd("CLUSTER").arg("SLOTS").query_async(it).await;
        for _ in &servers {
            if !slots.borrow().ranges.is_empty() {
                break;
            }
            let source = slots.borrow().source;
            let reply: Vec<Value> =
                self.ask_server(servers[source], &ask).await.unwrap_or_default();
            let ranges = Vec::from_iter(reply.iter().filter_map(range));
            let source = (source + usize::from(ranges.is_empty())) % servers.len();
            slots.replace(Slots { ranges, source });
        }
        let ranges = slots.borrow().ranges.clone();
        if ranges.is_empty() {
            return Err(
                (ErrorKind::ClusterConnectionNotFound, "no node of the cluster answers").into()
            );
        }
        Ok(ranges)
    }
}

/// Reads one item of `CLUSTER SLOTS`.
fn range(item: &Value) -> Option<(u16, u16, NodeId)> {
    let [Value::Int(first), Value::Int(last), Value::Array(master), ..] = item.as_sequence()?
    else {
        return None;
    };
    let [Value::BulkString(ip), Value::Int(port), ..] = &master[..] else { return None };
    let master = address::node(ip, port.to_string().as_bytes())?;
    Some((u16::try_from(*first).ok()?, u16::try_from(*last).ok()?, master))
}
