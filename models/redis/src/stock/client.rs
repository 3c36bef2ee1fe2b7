//! A buyer's connection to the stock. It is not that of the lock, as an application has a client for its data.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use fencepost_core::note::{Name, Note};
use fencepost_core::process::Host;
use fencepost_core::shop::{
    Answered, Database, Fencing, RedisStock, Reload, ShopReply, ShopRequest, Statements,
};

use super::meaning;
use crate::model::client::{Address, CallError, Client, ClientSettings, Script};
use crate::model::resp::Reply;

/// A script that refuses a token returns a list with the highest one. An equal token passes.
const READ_WITH_TOKEN: &str = "\
local highest = tonumber(redis.call('GET', KEYS[2]) or '0')
if tonumber(ARGV[1]) < highest then return {highest} end
redis.call('SET', KEYS[2], ARGV[1])
return tonumber(redis.call('GET', KEYS[1]) or '0')";

const WRITE_WITH_TOKEN: &str = "\
local highest = tonumber(redis.call('GET', KEYS[2]) or '0')
if tonumber(ARGV[1]) < highest then return {highest} end
if tonumber(ARGV[1]) > highest then redis.call('SET', KEYS[2], ARGV[1]) end
return redis.call('SET', KEYS[1], ARGV[2])";

const TAKE: &str = "\
if tonumber(redis.call('GET', KEYS[1]) or '0') < 1 then return -1 end
return redis.call('DECR', KEYS[1])";

/// A hash has the ids of the orders that have got an item.
const TAKE_ONCE: &str = "\
if redis.call('HEXISTS', KEYS[2], ARGV[1]) == 1 then return -2 end
if tonumber(redis.call('GET', KEYS[1]) or '0') < 1 then return -1 end
redis.call('HSET', KEYS[2], ARGV[1], '1')
return redis.call('DECR', KEYS[1])";

/// The scripts refuse this number, because it is below every token.
const NO_TOKEN: &str = "-1";

/// How a buyer uses the stock.
#[derive(Clone, Debug)]
pub struct StockSettings {
    pub key: Name,
    pub client: ClientSettings,
    pub fencing: Fencing,
    pub has_order_ids: bool,
    /// How often the buyer repeats a command that got no reply.
    pub retries: u32,
    /// How many replicas have to acknowledge a deduction, and within what time. Otherwise the buyer records no order.
    pub wait_replicas: u32,
    pub wait_timeout: Duration,
    pub reload: Reload,
}

pub fn connect(host: &Host, address: &Address, settings: &StockSettings) -> Database {
    let beside = |suffix| Bytes::from(address.beside(&settings.key.to_string(), suffix));
    Database(Rc::new(Stock {
        host: host.clone(),
        address: address.clone(),
        fence: beside(RedisStock::FENCE),
        orders: beside("orders"),
        settings: settings.clone(),
        idle: Cell::new(None),
    }))
}

struct Stock {
    host: Host,
    address: Address,
    fence: Bytes,
    orders: Bytes,
    settings: StockSettings,
    /// A request that the buyer drops takes its client with it, so that no later one reads its reply.
    idle: Cell<Option<Client>>,
}

impl Stock {
    fn client(&self) -> Client {
        let new = || Client::new(self.host.clone(), self.address.clone(), self.settings.client);
        self.idle.take().unwrap_or_else(new)
    }

    /// Sends a command of a reload. If it fails, the next customer tries again.
    async fn call_once(&self, name: &'static str, arguments: &[Bytes]) -> Option<Reply> {
        let start = [Bytes::from(name), self.settings.key.as_bytes().clone()];
        let mut client = self.client();
        client.close_broken().await;
        let reply = client.call(start.iter().chain(arguments).cloned().collect()).await;
        self.idle.set(Some(client));
        reply.ok().filter(|it| !matches!(it, Reply::Error(_)))
    }

    async fn ask_with(&self, client: &mut Client, request: ShopRequest) -> Option<ShopReply> {
        let mut reply = self.send(client, request).await;
        for _ in 0..self.settings.retries {
            if matches!(reply, Ok(_) | Err(CallError::Refused)) {
                break;
            }
            let (thread, name) = (self.host.thread(), request.name());
            self.host.note(Note::RequestResent { thread, request: name });
            reply = self.send(client, request).await;
        }
        let reply = meaning(request, &reply.ok()?)?;
        let has_deducted = matches!(reply, ShopReply::Taken | ShopReply::TakenBefore);
        let StockSettings { wait_replicas, wait_timeout, .. } = self.settings;
        (!has_deducted || client.is_replicated(wait_replicas, wait_timeout).await).then_some(reply)
    }

    async fn send(&self, client: &mut Client, request: ShopRequest) -> Result<Reply, CallError> {
        let StockSettings { key, fencing, has_order_ids, .. } = &self.settings;
        let (key, word) = (key.as_bytes().clone(), |it: u64| Bytes::from(it.to_string()));
        let of_token = |token: Option<u64>| token.map_or(Bytes::from(NO_TOKEN), word);
        // A pool hands out no connection that the server has closed.
        client.close_broken().await;
        let script = match request {
            ShopRequest::Read { token } if *fencing == Fencing::ReadsAndWrites => {
                Script::new(READ_WITH_TOKEN).call([key, self.fence.clone()], [of_token(token)])
            }
            ShopRequest::Read { .. } => return client.call([Bytes::from("GET"), key].into()).await,
            ShopRequest::Write { stock, .. } if *fencing == Fencing::Off => {
                return client.call([Bytes::from("SET"), key, word(stock)].into()).await;
            }
            ShopRequest::Write { stock, token, .. } => Script::new(WRITE_WITH_TOKEN)
                .call([key, self.fence.clone()], [of_token(token), word(stock)]),
            ShopRequest::Take { order } => {
                Script::new(if *has_order_ids { TAKE_ONCE } else { TAKE })
                    .call([key, self.orders.clone()], [word(order)])
            }
            // The orders are in the store.
            ShopRequest::Record { .. } => return Err(CallError::Refused),
        };
        client.run(&script).await
    }
}

impl Statements for Stock {
    fn ask(&self, request: ShopRequest) -> Answered<'_, ShopReply> {
        Box::pin(async move {
            let mut client = self.client();
            let reply = self.ask_with(&mut client, request).await;
            self.idle.set(Some(client));
            reply
        })
    }

    fn count_orders(&self) -> Answered<'_, u64> {
        Box::pin(std::future::ready(None))
    }

    fn release_commits(&self) -> bool {
        false
    }

    fn has_key(&self) -> Answered<'_, bool> {
        Box::pin(async { Some(self.call_once("EXISTS", &[]).await? == Reply::Int(1)) })
    }

    fn reload(&self, stock: u64) -> Answered<'_, ()> {
        let arguments = [stock.to_string().into(), self.settings.reload.option_of_set().into()];
        Box::pin(async move { self.call_once("SET", &arguments).await.map(drop) })
    }
}
