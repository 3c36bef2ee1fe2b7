//! Every public item of every release, with its type. If this file does not compile, a released program does not either.
//!
//! `generate.py` writes this file. Do not edit it.

#![allow(warnings, clippy::all, clippy::float_arithmetic, reason = "the file only has to compile")]

use fencepost_models::list as _;
use fencepost_models::load as _;
use fencepost_models::locks as _;
use fencepost_models::machine as _;
use fencepost_models::message as _;
use fencepost_models::note as _;
use fencepost_models::process as _;
use fencepost_models::random as _;
use fencepost_models::redis as _;
use fencepost_models::shop as _;
use fencepost_models::time as _;
use fencepost_models::zookeeper as _;
use fencepost_models::list::push as _;
fn i13<T>(a0: &mut std::vec::Vec<T>, a1: T) { fencepost_models::list::push::<T>(a0, a1) }
use fencepost_models::load::LoadSettings as _;
fn i15(it: &fencepost_models::load::LoadSettings) { match it { fencepost_models::load::LoadSettings { keys_per_second: f0, value_bytes: f1 } => { let _: *const u32 = f0; let _: *const u32 = f1; } } }
fn i16() where fencepost_models::load::LoadSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::load::set_keys as _;
async fn i18(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::load::LoadSettings) { fencepost_models::load::set_keys(a0, a1, a2).await }
use fencepost_models::load::KEY_PREFIX as _;
const i20: &str = fencepost_models::load::KEY_PREFIX;
use fencepost_models::locks::curator as _;
use fencepost_models::locks::jvm as _;
use fencepost_models::locks::none as _;
use fencepost_models::locks::own as _;
use fencepost_models::locks::redis as _;
use fencepost_models::locks::redisson as _;
use fencepost_models::locks::redlock as _;
use fencepost_models::locks::zookeeper as _;
use fencepost_models::locks::Lost as _;
fn i30(it: &fencepost_models::locks::Lost) { match it { fencepost_models::locks::Lost { .. } => { } } }
const fn i31() -> fencepost_models::locks::Lost { <fencepost_models::locks::Lost>::never() }
fn i32() where fencepost_models::locks::Lost: std::fmt::Debug + std::future::Future + std::marker::Unpin {}
use fencepost_models::locks::scripts as _;
fn i34() -> impl std::iter::Iterator<Item = (&'static str,&'static str,)> { fencepost_models::locks::scripts() }
use fencepost_models::locks::Grant as _;
fn i36(it: &fencepost_models::locks::Grant) { match it { fencepost_models::locks::Grant { token: f0, valid_until: f1, reentered: f2, origin: f3, .. } => { let _: *const std::option::Option<u64> = f0; let _: *const std::option::Option<fencepost_models::time::Mono> = f1; let _: *const bool = f2; let _: *const fencepost_models::locks::Origin = f3; } } }
const fn i37(a0: std::option::Option<u64>) -> fencepost_models::locks::Grant { <fencepost_models::locks::Grant>::new(a0) }
const fn i38(a0: fencepost_models::locks::Grant, a1: fencepost_models::time::Mono) -> fencepost_models::locks::Grant { <fencepost_models::locks::Grant>::valid_until(a0, a1) }
fn i39() where fencepost_models::locks::Grant: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::Origin as _;
fn i41(it: &fencepost_models::locks::Origin) { match it { fencepost_models::locks::Origin::LastMessage {  } => { } _ => {} } }
fn i42(it: &fencepost_models::locks::Origin) { match it { fencepost_models::locks::Origin::Message { 0: f0, .. } => { let _: *const std::option::Option<fencepost_models::machine::InputId> = f0; } _ => {} } }
fn i43(it: &fencepost_models::locks::Origin) { match it { fencepost_models::locks::Origin::Memory {  } => { } _ => {} } }
fn i44(it: &fencepost_models::locks::Origin) { use fencepost_models::locks::Origin as E; match it { E::LastMessage { .. } | E::Message { .. } | E::Memory { .. } => {} } }
fn i45() where fencepost_models::locks::Origin: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::Lock as _;
fn i47<'s, This: fencepost_models::locks::Lock>(a0: &'s This) -> std::option::Option<fencepost_models::note::Name> { This::name(a0) }
async fn i48<'s, This: fencepost_models::locks::Lock>(a0: &'s mut This) -> fencepost_models::locks::Grant { This::acquire(a0).await }
async fn i49<'s, This: fencepost_models::locks::Lock>(a0: &'s mut This, a1: fencepost_models::locks::Grant) -> fencepost_models::note::ReleaseOutcome { This::release(a0, a1).await }
fn i50<'s, This: fencepost_models::locks::Lock>(a0: &'s This, a1: &fencepost_models::locks::Grant) -> std::option::Option<fencepost_models::time::Mono> { This::valid_until(a0, a1) }
async fn i51<'s, This: fencepost_models::locks::Lock>(a0: &'s This, a1: &fencepost_models::locks::Grant) -> std::option::Option<bool> { This::is_held(a0, a1).await }
fn i52<'s, This: fencepost_models::locks::Lock>(a0: &'s This) -> fencepost_models::locks::Lost { This::lost(a0) }
mod i53 { struct Mine<X>(X); impl<X> fencepost_models::locks::Lock for Mine<X> where X: Sized { fn name(self: &Self) -> std::option::Option<fencepost_models::note::Name> { loop {} } async fn acquire(self: &mut Self) -> fencepost_models::locks::Grant { loop {} } async fn release(self: &mut Self, a1: fencepost_models::locks::Grant) -> fencepost_models::note::ReleaseOutcome { loop {} } } }
use fencepost_models::locks::Guarded as _;
fn i55<L>(it: &fencepost_models::locks::Guarded<L>) { match it { fencepost_models::locks::Guarded { .. } => { } } }
fn i56<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L) -> fencepost_models::locks::Guarded<L> { <fencepost_models::locks::Guarded<L>>::new(a0, a1) }
async fn i57<'s, L: fencepost_models::locks::Lock>(a0: &'s mut fencepost_models::locks::Guarded<L>) -> fencepost_models::locks::Held { <fencepost_models::locks::Guarded<L>>::acquire(a0).await }
fn i58<'s, L: fencepost_models::locks::Lock>(a0: &'s fencepost_models::locks::Guarded<L>, a1: &fencepost_models::locks::Held) -> std::option::Option<fencepost_models::time::Mono> { <fencepost_models::locks::Guarded<L>>::valid_until(a0, a1) }
async fn i59<'s, L: fencepost_models::locks::Lock>(a0: &'s fencepost_models::locks::Guarded<L>, a1: &fencepost_models::locks::Held) -> std::option::Option<bool> { <fencepost_models::locks::Guarded<L>>::is_held(a0, a1).await }
fn i60<'s, L: fencepost_models::locks::Lock>(a0: &'s fencepost_models::locks::Guarded<L>) -> fencepost_models::locks::Lost { <fencepost_models::locks::Guarded<L>>::lost(a0) }
async fn i61<'s, L: fencepost_models::locks::Lock>(a0: &'s mut fencepost_models::locks::Guarded<L>, a1: fencepost_models::locks::Held) -> fencepost_models::note::ReleaseOutcome { <fencepost_models::locks::Guarded<L>>::release(a0, a1).await }
use fencepost_models::locks::Held as _;
fn i63(it: &fencepost_models::locks::Held) { match it { fencepost_models::locks::Held { .. } => { } } }
const fn i64<'s>(a0: &'s fencepost_models::locks::Held) -> fencepost_models::locks::Grant { <fencepost_models::locks::Held>::grant(a0) }
fn i65() where fencepost_models::locks::Held: std::marker::Unpin + std::ops::Drop {}
use fencepost_models::machine::NodeId as _;
fn i67(it: &fencepost_models::machine::NodeId) { match it { fencepost_models::machine::NodeId { 0: f0 } => { let _: *const u16 = f0; } } }
fn i68(_: &fencepost_models::redis::client::Address) { fn has<X: std::convert::From<fencepost_models::machine::NodeId>>() {} has::<fencepost_models::redis::client::Address>() }
fn i69() where fencepost_models::machine::NodeId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::ConnectionId as _;
fn i71(it: &fencepost_models::machine::ConnectionId) { match it { fencepost_models::machine::ConnectionId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i72() where fencepost_models::machine::ConnectionId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::TimerId as _;
fn i74(it: &fencepost_models::machine::TimerId) { match it { fencepost_models::machine::TimerId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i75() where fencepost_models::machine::TimerId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::DiskToken as _;
fn i77(it: &fencepost_models::machine::DiskToken) { match it { fencepost_models::machine::DiskToken { 0: f0 } => { let _: *const u32 = f0; } } }
fn i78() where fencepost_models::machine::DiskToken: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::InputId as _;
fn i80(it: &fencepost_models::machine::InputId) { match it { fencepost_models::machine::InputId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i81() where fencepost_models::machine::InputId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::CloseReason as _;
fn i83(it: &fencepost_models::machine::CloseReason) { match it { fencepost_models::machine::CloseReason::ByPeer {  } => { } _ => {} } }
fn i84(it: &fencepost_models::machine::CloseReason) { match it { fencepost_models::machine::CloseReason::Reset {  } => { } _ => {} } }
fn i85(it: &fencepost_models::machine::CloseReason) { match it { fencepost_models::machine::CloseReason::Refused {  } => { } _ => {} } }
fn i86(it: &fencepost_models::machine::CloseReason) { match it { fencepost_models::machine::CloseReason::TimedOut {  } => { } _ => {} } }
fn i87(it: &fencepost_models::machine::CloseReason) { use fencepost_models::machine::CloseReason as E; match it { E::ByPeer { .. } | E::Reset { .. } | E::Refused { .. } | E::TimedOut { .. } => {} } }
fn i88() where fencepost_models::machine::CloseReason: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::Input as _;
fn i90<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Started {  } => { } _ => {} } }
fn i91<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Accepted { connection: f0, peer: f1 } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const fencepost_models::machine::NodeId = f1; } _ => {} } }
fn i92<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Connected { connection: f0 } => { let _: *const fencepost_models::machine::ConnectionId = f0; } _ => {} } }
fn i93<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Message { connection: f0, message: f1, .. } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const &'a fencepost_models::message::Message = f1; } _ => {} } }
fn i94<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Closed { connection: f0, reason: f1 } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const fencepost_models::machine::CloseReason = f1; } _ => {} } }
fn i95<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Timer { 0: f0 } => { let _: *const fencepost_models::machine::TimerId = f0; } _ => {} } }
fn i96<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::DiskDone { 0: f0 } => { let _: *const fencepost_models::machine::DiskToken = f0; } _ => {} } }
fn i97<'a>(it: &fencepost_models::machine::Input<'a>) { match it { fencepost_models::machine::Input::Operator { message: f0 } => { let _: *const &'a fencepost_models::message::Message = f0; } _ => {} } }
fn i98<'a>(it: &fencepost_models::machine::Input<'a>) { use fencepost_models::machine::Input as E; match it { E::Started { .. } | E::Accepted { .. } | E::Connected { .. } | E::Message { .. } | E::Closed { .. } | E::Timer { .. } | E::DiskDone { .. } | E::Operator { .. } => {} } }
fn i99<'a>(_: &fencepost_models::machine::Input<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost_models::machine::Input<'a>>() }
fn i100<'a>(_: &fencepost_models::machine::Input<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost_models::machine::Input<'a>>() }
fn i101<'a>(_: &fencepost_models::machine::Input<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost_models::machine::Input<'a>>() }
fn i102<'a>(_: &fencepost_models::machine::Input<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost_models::machine::Input<'a>>() }
fn i103<'a>(_: &fencepost_models::machine::Input<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost_models::machine::Input<'a>>() }
fn i104<'a>(_: &fencepost_models::machine::Input<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost_models::machine::Input<'a>>() }
use fencepost_models::machine::Effect as _;
fn i106(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::Connect { connection: f0, peer: f1 } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const fencepost_models::machine::NodeId = f1; } _ => {} } }
fn i107(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::Send { connection: f0, message: f1 } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const fencepost_models::message::Message = f1; } _ => {} } }
fn i108(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::Close { connection: f0 } => { let _: *const fencepost_models::machine::ConnectionId = f0; } _ => {} } }
fn i109(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::SetTimer { timer: f0, at: f1 } => { let _: *const fencepost_models::machine::TimerId = f0; let _: *const fencepost_models::time::Mono = f1; } _ => {} } }
fn i110(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::CancelTimer { timer: f0 } => { let _: *const fencepost_models::machine::TimerId = f0; } _ => {} } }
fn i111(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::Disk { token: f0, operation: f1 } => { let _: *const fencepost_models::machine::DiskToken = f0; let _: *const fencepost_models::machine::DiskOperation = f1; } _ => {} } }
fn i112(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::Note { 0: f0, .. } => { let _: *const fencepost_models::note::Note = f0; } _ => {} } }
fn i113(it: &fencepost_models::machine::Effect) { match it { fencepost_models::machine::Effect::Because { 0: f0 } => { let _: *const fencepost_models::machine::InputId = f0; } _ => {} } }
fn i114(it: &fencepost_models::machine::Effect) { use fencepost_models::machine::Effect as E; match it { E::Connect { .. } | E::Send { .. } | E::Close { .. } | E::SetTimer { .. } | E::CancelTimer { .. } | E::Disk { .. } | E::Note { .. } | E::Because { .. } => {} } }
fn i115() where fencepost_models::machine::Effect: std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::DiskOperation as _;
fn i117(it: &fencepost_models::machine::DiskOperation) { match it { fencepost_models::machine::DiskOperation::Append { file: f0, bytes: f1 } => { let _: *const &'static str = f0; let _: *const bytes::Bytes = f1; } _ => {} } }
fn i118(it: &fencepost_models::machine::DiskOperation) { match it { fencepost_models::machine::DiskOperation::Replace { file: f0, bytes: f1 } => { let _: *const &'static str = f0; let _: *const bytes::Bytes = f1; } _ => {} } }
fn i119(it: &fencepost_models::machine::DiskOperation) { match it { fencepost_models::machine::DiskOperation::Sync { file: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i120(it: &fencepost_models::machine::DiskOperation) { use fencepost_models::machine::DiskOperation as E; match it { E::Append { .. } | E::Replace { .. } | E::Sync { .. } => {} } }
fn i121() where fencepost_models::machine::DiskOperation: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::Files as _;
fn i123(it: fencepost_models::machine::Files) -> std::collections::BTreeMap<&'static str, bytes::Bytes> { it }
use fencepost_models::machine::Boot as _;
fn i125(it: &fencepost_models::machine::Boot) { match it { fencepost_models::machine::Boot { node: f0, incarnation: f1, random: f2, files: f3, clock: f4 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u32 = f1; let _: *const fencepost_models::random::Random = f2; let _: *const fencepost_models::machine::Files = f3; let _: *const fencepost_models::time::LocalClock = f4; } } }
fn i126() where fencepost_models::machine::Boot: std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::machine::Machine as _;
fn i128<'s, This: fencepost_models::machine::Machine>(a0: &'s mut This, a1: fencepost_models::machine::Input<'_>, a2: &mut fencepost_models::machine::Context<'_>) { This::handle(a0, a1, a2) }
fn i129<'s, This: fencepost_models::machine::Machine>(a0: &'s This) -> bool { This::takes_sockets_first(a0) }
mod i130 { struct Mine<X>(X); impl<X> fencepost_models::machine::Machine for Mine<X> where X: Sized { fn handle(self: &mut Self, a1: fencepost_models::machine::Input<'_>, a2: &mut fencepost_models::machine::Context<'_>) { loop {} } } }
use fencepost_models::machine::Context as _;
fn i132<'a>(it: &fencepost_models::machine::Context<'a>) { match it { fencepost_models::machine::Context { clock: f0, input: f1, .. } => { let _: *const fencepost_models::time::LocalClock = f0; let _: *const std::option::Option<fencepost_models::machine::InputId> = f1; } } }
fn i133<'a>(a0: fencepost_models::time::LocalClock, a1: &'a mut u32, a2: &'a mut std::vec::Vec<fencepost_models::machine::Effect>) -> fencepost_models::machine::Context<'a> { <fencepost_models::machine::Context<'a>>::new(a0, a1, a2) }
fn i134<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::NodeId) -> fencepost_models::machine::ConnectionId { <fencepost_models::machine::Context<'a>>::connect(a0, a1) }
fn i135<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::ConnectionId, a2: fencepost_models::message::Message) { <fencepost_models::machine::Context<'a>>::send(a0, a1, a2) }
fn i136<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::ConnectionId) { <fencepost_models::machine::Context<'a>>::close(a0, a1) }
fn i137<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::TimerId, a2: std::time::Duration) { <fencepost_models::machine::Context<'a>>::set_timer(a0, a1, a2) }
fn i138<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::TimerId, a2: fencepost_models::time::Mono) { <fencepost_models::machine::Context<'a>>::set_timer_at(a0, a1, a2) }
fn i139<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::TimerId) { <fencepost_models::machine::Context<'a>>::cancel_timer(a0, a1) }
fn i140<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::machine::DiskToken, a2: fencepost_models::machine::DiskOperation) { <fencepost_models::machine::Context<'a>>::disk(a0, a1, a2) }
fn i141<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: fencepost_models::note::Note) { <fencepost_models::machine::Context<'a>>::note(a0, a1) }
fn i142<'s, 'a>(a0: &'s mut fencepost_models::machine::Context<'a>, a1: std::option::Option<fencepost_models::machine::InputId>) { <fencepost_models::machine::Context<'a>>::because(a0, a1) }
fn i143<'a>(_: &fencepost_models::machine::Context<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost_models::machine::Context<'a>>() }
fn i144<'a>(_: &fencepost_models::machine::Context<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost_models::machine::Context<'a>>() }
fn i145<'a>(_: &fencepost_models::machine::Context<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost_models::machine::Context<'a>>() }
fn i146<'a>(_: &fencepost_models::machine::Context<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost_models::machine::Context<'a>>() }
use fencepost_models::message::Message as _;
fn i148(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::Redis { 0: f0 } => { let _: *const std::sync::Arc<[bytes::Bytes]> = f0; } _ => {} } }
fn i149(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::RedisReply { 0: f0 } => { let _: *const fencepost_models::redis::resp::Reply = f0; } _ => {} } }
fn i150(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::Shop { 0: f0 } => { let _: *const fencepost_models::shop::ShopRequest = f0; } _ => {} } }
fn i151(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::ShopReply { 0: f0 } => { let _: *const fencepost_models::shop::ShopReply = f0; } _ => {} } }
fn i152(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::Bytes { 0: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i153(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::Number { 0: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i154(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::RedisStream { 0: f0 } => { let _: *const std::sync::Arc<[std::sync::Arc<[bytes::Bytes]>]> = f0; } _ => {} } }
fn i155(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::RedisSnapshot { 0: f0 } => { let _: *const std::sync::Arc<[std::sync::Arc<[bytes::Bytes]>]> = f0; } _ => {} } }
fn i156(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::ClusterBus { 0: f0 } => { let _: *const std::sync::Arc<fencepost_models::redis::cluster::BusMessage> = f0; } _ => {} } }
fn i157(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::ZooKeeper { 0: f0 } => { let _: *const std::sync::Arc<fencepost_models::zookeeper::protocol::Packet> = f0; } _ => {} } }
fn i158<'s>(a0: &'s fencepost_models::message::Message) -> std::borrow::Cow<'s, str> { <fencepost_models::message::Message>::name(a0) }
fn i159() where fencepost_models::message::Message: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::note::Name as _;
fn i161(it: &fencepost_models::note::Name) { match it { fencepost_models::note::Name { .. } => { } } }
const fn i162(a0: &'static str) -> fencepost_models::note::Name { <fencepost_models::note::Name>::from_static(a0) }
const fn i163<'s>(a0: &'s fencepost_models::note::Name) -> &'s bytes::Bytes { <fencepost_models::note::Name>::as_bytes(a0) }
fn i164() where fencepost_models::note::Name: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::convert::From<&'static str> + std::convert::From<bytes::Bytes> + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::note::ReleaseOutcome as _;
fn i166(it: &fencepost_models::note::ReleaseOutcome) { match it { fencepost_models::note::ReleaseOutcome::Removed {  } => { } _ => {} } }
fn i167(it: &fencepost_models::note::ReleaseOutcome) { match it { fencepost_models::note::ReleaseOutcome::NotHeld {  } => { } _ => {} } }
fn i168(it: &fencepost_models::note::ReleaseOutcome) { match it { fencepost_models::note::ReleaseOutcome::Unknown {  } => { } _ => {} } }
fn i169(it: &fencepost_models::note::ReleaseOutcome) { use fencepost_models::note::ReleaseOutcome as E; match it { E::Removed { .. } | E::NotHeld { .. } | E::Unknown { .. } => {} } }
fn i170<E>(_: &fencepost_models::note::ReleaseOutcome) { fn has<E, X: std::convert::From<std::result::Result<bool, E>>>() {} has::<E, fencepost_models::note::ReleaseOutcome>() }
fn i171<E>(_: &fencepost_models::note::ReleaseOutcome) { fn has<E, X: std::convert::From<std::result::Result<(), E>>>() {} has::<E, fencepost_models::note::ReleaseOutcome>() }
fn i172() where fencepost_models::note::ReleaseOutcome: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<bool> + std::convert::From<std::option::Option<bool>> + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::note::Note as _;
fn i174(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Acquiring { lock: f0, thread: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; } _ => {} } }
fn i175(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::GaveUp { lock: f0, thread: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; } _ => {} } }
fn i176(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Acquired { lock: f0, hold: f1, thread: f2, token: f3, reentered: f4, granted_by: f5 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; let _: *const u32 = f2; let _: *const std::option::Option<u64> = f3; let _: *const bool = f4; let _: *const std::option::Option<fencepost_models::machine::InputId> = f5; } _ => {} } }
fn i177(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Releasing { lock: f0, hold: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; } _ => {} } }
fn i178(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Abandoned { lock: f0, hold: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; } _ => {} } }
fn i179(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Released { lock: f0, outcome: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::ReleaseOutcome = f1; } _ => {} } }
fn i180(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::LockLost { lock: f0, hold: f1, reason: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::option::Option<u32> = f1; let _: *const &'static str = f2; } _ => {} } }
fn i181(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::StockSeen { thread: f0, stock: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i182(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::OrderPlaced { thread: f0, order: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i183(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::OrderRefused { thread: f0, order: f1, mark: f2 } => { let _: *const u32 = f0; let _: *const u64 = f1; let _: *const u64 = f2; } _ => {} } }
fn i184(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::OrderUnknown { thread: f0, order: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i185(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::SoldOut { thread: f0 } => { let _: *const u32 = f0; } _ => {} } }
fn i186(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::StockInitial { stock: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i187(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::StockServed { to: f0, stock: f1, token: f2 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u64 = f1; let _: *const std::option::Option<u64> = f2; } _ => {} } }
fn i188(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::WriteTaken { from: f0, order: f1, before: f2, after: f3, token: f4 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const std::option::Option<u64> = f4; } _ => {} } }
fn i189(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Fenced { from: f0, write: f1, token: f2, mark: f3 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const bool = f1; let _: *const std::option::Option<u64> = f2; let _: *const u64 = f3; } _ => {} } }
fn i190(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::OrderRepeated { from: f0, order: f1 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u64 = f1; } _ => {} } }
fn i191(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::StockWritten { from: f0, order: f1, before: f2, after: f3, token: f4 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const std::option::Option<u64> = f4; } _ => {} } }
fn i192(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::OrderRecorded { from: f0, order: f1 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u64 = f1; } _ => {} } }
fn i193(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::RequestResent { thread: f0, request: f1 } => { let _: *const u32 = f0; let _: *const &'static str = f1; } _ => {} } }
fn i194(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::LeaseChecked { thread: f0, left_ms: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i195(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::LeaseOver { thread: f0, order: f1, ended_ms_ago: f2 } => { let _: *const u32 = f0; let _: *const u64 = f1; let _: *const u64 = f2; } _ => {} } }
fn i196(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::KeySet { key: f0, value: f1, expires_at_ms: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::Name = f1; let _: *const std::option::Option<u64> = f2; } _ => {} } }
fn i197(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::KeyDeleted { key: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i198(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::KeyExpired { key: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i199(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::KeyEvicted { key: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i200(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::ReplicaOf { master: f0 } => { let _: *const fencepost_models::machine::NodeId = f0; } _ => {} } }
fn i201(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Promoted {  } => { } _ => {} } }
fn i202(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Synced { master: f0, full: f1, offset: f2 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const bool = f1; let _: *const u64 = f2; } _ => {} } }
fn i203(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Sentinel { event: f0, detail: f1 } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i204(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Cluster { event: f0, detail: f1 } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i205(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::ZnodeCreated { path: f0, session: f1, zxid: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::zookeeper::protocol::SessionId = f1; let _: *const fencepost_models::zookeeper::protocol::Zxid = f2; } _ => {} } }
fn i206(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::ZnodeDeleted { path: f0, session: f1, zxid: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::zookeeper::protocol::SessionId = f1; let _: *const fencepost_models::zookeeper::protocol::Zxid = f2; } _ => {} } }
fn i207(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::ZooKeeper { event: f0, detail: f1 } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i208(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Remark { text: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
const fn i209<'s>(a0: &'s fencepost_models::note::Note) -> u32 { <fencepost_models::note::Note>::thread(a0) }
const fn i210<'s>(a0: &'s fencepost_models::note::Note) -> &'static str { <fencepost_models::note::Note>::kind(a0) }
fn i211() where fencepost_models::note::Note: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::process::Connection as _;
fn i213(it: &fencepost_models::process::Connection) { match it { fencepost_models::process::Connection { .. } => { } } }
fn i214<'s>(a0: &'s fencepost_models::process::Connection) -> fencepost_models::machine::ConnectionId { <fencepost_models::process::Connection>::id(a0) }
fn i215<'s>(a0: &'s fencepost_models::process::Connection, a1: fencepost_models::message::Message) { <fencepost_models::process::Connection>::send(a0, a1) }
fn i216<'s>(a0: &'s fencepost_models::process::Connection) -> impl std::future::Future<Output = std::result::Result<fencepost_models::message::Message, fencepost_models::machine::CloseReason>> { <fencepost_models::process::Connection>::receive(a0) }
fn i217() where fencepost_models::process::Connection: std::marker::Unpin + std::ops::Drop {}
use fencepost_models::process::Host as _;
fn i219(it: &fencepost_models::process::Host) { match it { fencepost_models::process::Host { .. } => { } } }
fn i220<'s>(a0: &'s fencepost_models::process::Host) -> fencepost_models::machine::NodeId { <fencepost_models::process::Host>::node(a0) }
fn i221<'s>(a0: &'s fencepost_models::process::Host) -> u32 { <fencepost_models::process::Host>::incarnation(a0) }
const fn i222<'s>(a0: &'s fencepost_models::process::Host) -> u32 { <fencepost_models::process::Host>::thread(a0) }
fn i223<'s>(a0: &'s fencepost_models::process::Host) -> fencepost_models::time::Wall { <fencepost_models::process::Host>::wall(a0) }
fn i224<'s>(a0: &'s fencepost_models::process::Host) -> fencepost_models::time::Mono { <fencepost_models::process::Host>::mono(a0) }
fn i225<'s, T>(a0: &'s fencepost_models::process::Host, a1: impl std::ops::FnOnce(&mut fencepost_models::random::Random) -> T) -> T { <fencepost_models::process::Host>::random::<T>(a0, a1) }
fn i226<'s>(a0: &'s fencepost_models::process::Host, a1: fencepost_models::note::Note) { <fencepost_models::process::Host>::note(a0, a1) }
fn i227<'s>(a0: &'s fencepost_models::process::Host, a1: impl std::future::Future<Output = ()> + 'static) { <fencepost_models::process::Host>::spawn(a0, a1) }
fn i228<'s, F: std::future::Future<Output = ()> + 'static>(a0: &'s fencepost_models::process::Host, a1: impl std::ops::FnOnce(fencepost_models::process::Host) -> F) { <fencepost_models::process::Host>::spawn_thread::<F>(a0, a1) }
fn i229<'s>(a0: &'s fencepost_models::process::Host, a1: std::time::Duration) -> fencepost_models::process::Sleep { <fencepost_models::process::Host>::sleep(a0, a1) }
fn i230<'s>(a0: &'s fencepost_models::process::Host, a1: std::ops::RangeInclusive<std::time::Duration>) -> fencepost_models::process::Sleep { <fencepost_models::process::Host>::work(a0, a1) }
async fn i231<'s, F: std::future::Future>(a0: &'s fencepost_models::process::Host, a1: std::time::Duration, a2: F) -> std::result::Result<F::Output, fencepost_models::process::TimedOut> { <fencepost_models::process::Host>::timeout::<F>(a0, a1, a2).await }
async fn i232<'s>(a0: &'s fencepost_models::process::Host, a1: fencepost_models::machine::NodeId) -> std::result::Result<fencepost_models::process::Connection, fencepost_models::machine::CloseReason> { <fencepost_models::process::Host>::connect(a0, a1).await }
async fn i233<'s>(a0: &'s fencepost_models::process::Host) -> (fencepost_models::process::Connection,fencepost_models::machine::NodeId,) { <fencepost_models::process::Host>::accept(a0).await }
fn i234() where fencepost_models::process::Host: std::clone::Clone + std::marker::Unpin {}
use fencepost_models::process::Sleep as _;
fn i236(it: &fencepost_models::process::Sleep) { match it { fencepost_models::process::Sleep { .. } => { } } }
fn i237() where fencepost_models::process::Sleep: std::future::Future + std::marker::Unpin + std::ops::Drop {}
use fencepost_models::process::TimedOut as _;
fn i239(it: &fencepost_models::process::TimedOut) { match it { fencepost_models::process::TimedOut {  } => { } } }
fn i240(_: &fencepost_models::redis::client::CallError) { fn has<X: std::convert::From<fencepost_models::process::TimedOut>>() {} has::<fencepost_models::redis::client::CallError>() }
fn i241() where fencepost_models::process::TimedOut: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::process::BoxedFuture as _;
fn i243(it: fencepost_models::process::BoxedFuture) -> std::pin::Pin<std::boxed::Box<dyn std::future::Future<Output = ()>>> { it }
use fencepost_models::process::Process as _;
fn i245(it: &fencepost_models::process::Process) { match it { fencepost_models::process::Process { .. } => { } } }
fn i246<F>(a0: fencepost_models::machine::Boot, a1: impl std::ops::FnOnce(fencepost_models::process::Host) -> F) -> fencepost_models::process::Process where F: std::future::Future<Output = ()> + 'static { <fencepost_models::process::Process>::new::<F>(a0, a1) }
fn i247<'s>(a0: &'s fencepost_models::process::Process) -> bool { <fencepost_models::process::Process>::is_finished(a0) }
fn i248() where fencepost_models::process::Process: fencepost_models::machine::Machine + std::marker::Unpin {}
use fencepost_models::process::Outside as _;
fn i250<'s, This: fencepost_models::process::Outside>(a0: &'s This) -> fencepost_models::time::LocalClock { This::clock(a0) }
fn i251<'s, This: fencepost_models::process::Outside>(a0: &'s This) -> fencepost_models::machine::ConnectionId { This::next_connection(a0) }
fn i252<'s, This: fencepost_models::process::Outside>(a0: &'s This) { This::has_effects(a0) }
fn i253<'s, This: fencepost_models::process::Outside>(a0: &'s This, a1: fencepost_models::process::BoxedFuture) { This::spawn(a0, a1) }
mod i254 { struct Mine<X>(X); impl<X> fencepost_models::process::Outside for Mine<X> where X: Sized { fn clock(self: &Self) -> fencepost_models::time::LocalClock { loop {} } fn next_connection(self: &Self) -> fencepost_models::machine::ConnectionId { loop {} } fn has_effects(self: &Self) { loop {} } fn spawn(self: &Self, a1: fencepost_models::process::BoxedFuture) { loop {} } } }
use fencepost_models::process::Hosted as _;
fn i256(it: &fencepost_models::process::Hosted) { match it { fencepost_models::process::Hosted { .. } => { } } }
fn i257(a0: fencepost_models::machine::Boot, a1: std::rc::Rc<dyn fencepost_models::process::Outside>) -> (fencepost_models::process::Hosted,fencepost_models::process::Host,) { <fencepost_models::process::Hosted>::new(a0, a1) }
fn i258<'s>(a0: &'s mut fencepost_models::process::Hosted, a1: &mut fencepost_models::machine::Context<'_>) { <fencepost_models::process::Hosted>::collect(a0, a1) }
fn i259() where fencepost_models::process::Hosted: fencepost_models::machine::Machine + std::marker::Unpin {}
use fencepost_models::random::Random as _;
fn i261(it: &fencepost_models::random::Random) { match it { fencepost_models::random::Random { .. } => { } } }
fn i262(a0: u64, a1: u64) -> fencepost_models::random::Random { <fencepost_models::random::Random>::new(a0, a1) }
fn i263<'s>(a0: &'s fencepost_models::random::Random) -> fencepost_models::random::Random { <fencepost_models::random::Random>::beside(a0) }
fn i264<'s>(a0: &'s mut fencepost_models::random::Random) -> std::string::String { <fencepost_models::random::Random>::uuid(a0) }
fn i265<'s>(a0: &'s mut fencepost_models::random::Random) -> u64 { <fencepost_models::random::Random>::bits(a0) }
fn i266<'s>(a0: &'s mut fencepost_models::random::Random, a1: u64) -> u64 { <fencepost_models::random::Random>::below(a0, a1) }
fn i267<'s>(a0: &'s mut fencepost_models::random::Random, a1: std::ops::RangeInclusive<u64>) -> u64 { <fencepost_models::random::Random>::range(a0, a1) }
fn i268<'s>(a0: &'s mut fencepost_models::random::Random, a1: std::ops::RangeInclusive<std::time::Duration>) -> std::time::Duration { <fencepost_models::random::Random>::duration(a0, a1) }
fn i269<'s>(a0: &'s mut fencepost_models::random::Random, a1: u64, a2: u64) -> bool { <fencepost_models::random::Random>::ratio(a0, a1, a2) }
fn i270<'s, 'a, T>(a0: &'s mut fencepost_models::random::Random, a1: &'a [T]) -> std::option::Option<&'a T> { <fencepost_models::random::Random>::choice::<T>(a0, a1) }
fn i271<'s, T>(a0: &'s mut fencepost_models::random::Random, a1: &mut [T]) { <fencepost_models::random::Random>::shuffle::<T>(a0, a1) }
fn i272<'s>(a0: &'s mut fencepost_models::random::Random, a1: std::time::Duration) -> std::time::Duration { <fencepost_models::random::Random>::exponential(a0, a1) }
fn i273<'s>(a0: &'s mut fencepost_models::random::Random, a1: u64) -> u64 { <fencepost_models::random::Random>::exponential_nanos(a0, a1) }
fn i274() where fencepost_models::random::Random: std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::random::OtherFuture as _;
fn i276(it: &fencepost_models::random::OtherFuture) { match it { fencepost_models::random::OtherFuture { .. } => { } } }
fn i277(a0: std::num::NonZeroU64) -> fencepost_models::random::OtherFuture { <fencepost_models::random::OtherFuture>::begin(a0) }
fn i278() where fencepost_models::random::OtherFuture: std::fmt::Debug + std::marker::Unpin + std::ops::Drop {}
use fencepost_models::redis::address as _;
use fencepost_models::redis::client as _;
use fencepost_models::redis::cluster as _;
use fencepost_models::redis::engine as _;
use fencepost_models::redis::keyspace as _;
use fencepost_models::redis::resp as _;
use fencepost_models::redis::sentinel as _;
use fencepost_models::redis::server as _;
use fencepost_models::redis::supervised as _;
use fencepost_models::shop::buyer as _;
use fencepost_models::shop::ids as _;
use fencepost_models::shop::orders as _;
use fencepost_models::shop::protocol as _;
use fencepost_models::shop::store as _;
use fencepost_models::shop::Fencing as _;
fn i294(it: &fencepost_models::shop::Fencing) { match it { fencepost_models::shop::Fencing::Off {  } => { } _ => {} } }
fn i295(it: &fencepost_models::shop::Fencing) { match it { fencepost_models::shop::Fencing::Writes {  } => { } _ => {} } }
fn i296(it: &fencepost_models::shop::Fencing) { match it { fencepost_models::shop::Fencing::ReadsAndWrites {  } => { } _ => {} } }
fn i297(it: &fencepost_models::shop::Fencing) { use fencepost_models::shop::Fencing as E; match it { E::Off { .. } | E::Writes { .. } | E::ReadsAndWrites { .. } => {} } }
fn i298<'de>(_: &fencepost_models::shop::Fencing) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost_models::shop::Fencing>() }
fn i299() where fencepost_models::shop::Fencing: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::Orders as _;
fn i301(it: &fencepost_models::shop::Orders) { match it { fencepost_models::shop::Orders::WithStock {  } => { } _ => {} } }
fn i302(it: &fencepost_models::shop::Orders) { match it { fencepost_models::shop::Orders::AfterStock {  } => { } _ => {} } }
fn i303(it: &fencepost_models::shop::Orders) { match it { fencepost_models::shop::Orders::BeforeStock {  } => { } _ => {} } }
fn i304(it: &fencepost_models::shop::Orders) { use fencepost_models::shop::Orders as E; match it { E::WithStock { .. } | E::AfterStock { .. } | E::BeforeStock { .. } => {} } }
fn i305<'de>(_: &fencepost_models::shop::Orders) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost_models::shop::Orders>() }
fn i306() where fencepost_models::shop::Orders: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::ShopReply as _;
fn i308(it: &fencepost_models::shop::ShopReply) { match it { fencepost_models::shop::ShopReply::Stock { stock: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i309(it: &fencepost_models::shop::ShopReply) { match it { fencepost_models::shop::ShopReply::Taken {  } => { } _ => {} } }
fn i310(it: &fencepost_models::shop::ShopReply) { match it { fencepost_models::shop::ShopReply::TakenBefore {  } => { } _ => {} } }
fn i311(it: &fencepost_models::shop::ShopReply) { match it { fencepost_models::shop::ShopReply::SoldOut {  } => { } _ => {} } }
fn i312(it: &fencepost_models::shop::ShopReply) { match it { fencepost_models::shop::ShopReply::Fenced { mark: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i313(it: &fencepost_models::shop::ShopReply) { use fencepost_models::shop::ShopReply as E; match it { E::Stock { .. } | E::Taken { .. } | E::TakenBefore { .. } | E::SoldOut { .. } | E::Fenced { .. } => {} } }
fn i314() where fencepost_models::shop::ShopReply: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::ShopRequest as _;
fn i316(it: &fencepost_models::shop::ShopRequest) { match it { fencepost_models::shop::ShopRequest::Read { token: f0 } => { let _: *const std::option::Option<u64> = f0; } _ => {} } }
fn i317(it: &fencepost_models::shop::ShopRequest) { match it { fencepost_models::shop::ShopRequest::Write { order: f0, stock: f1, token: f2 } => { let _: *const u64 = f0; let _: *const u64 = f1; let _: *const std::option::Option<u64> = f2; } _ => {} } }
fn i318(it: &fencepost_models::shop::ShopRequest) { match it { fencepost_models::shop::ShopRequest::Take { order: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i319(it: &fencepost_models::shop::ShopRequest) { match it { fencepost_models::shop::ShopRequest::Record { order: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i320(it: &fencepost_models::shop::ShopRequest) { use fencepost_models::shop::ShopRequest as E; match it { E::Read { .. } | E::Write { .. } | E::Take { .. } | E::Record { .. } => {} } }
const fn i321<'s>(a0: &'s fencepost_models::shop::ShopRequest) -> &'static str { <fencepost_models::shop::ShopRequest>::name(a0) }
fn i322() where fencepost_models::shop::ShopRequest: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::time::Wall as _;
fn i324(it: &fencepost_models::time::Wall) { match it { fencepost_models::time::Wall { .. } => { } } }
const fn i325(a0: u64) -> fencepost_models::time::Wall { <fencepost_models::time::Wall>::from_nanos(a0) }
const fn i326(a0: fencepost_models::time::Wall) -> u64 { <fencepost_models::time::Wall>::as_nanos(a0) }
const fn i327(a0: fencepost_models::time::Wall) -> u64 { <fencepost_models::time::Wall>::as_millis(a0) }
const fn i328(a0: fencepost_models::time::Wall, a1: fencepost_models::time::Wall) -> std::time::Duration { <fencepost_models::time::Wall>::saturating_since(a0, a1) }
fn i329() where fencepost_models::time::Wall: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Add<std::time::Duration> + std::ops::Sub<std::time::Duration> {}
use fencepost_models::time::Mono as _;
fn i331(it: &fencepost_models::time::Mono) { match it { fencepost_models::time::Mono { .. } => { } } }
const fn i332(a0: u64) -> fencepost_models::time::Mono { <fencepost_models::time::Mono>::from_nanos(a0) }
const fn i333(a0: fencepost_models::time::Mono) -> u64 { <fencepost_models::time::Mono>::as_nanos(a0) }
const fn i334(a0: fencepost_models::time::Mono) -> u64 { <fencepost_models::time::Mono>::as_millis(a0) }
const fn i335(a0: fencepost_models::time::Mono, a1: fencepost_models::time::Mono) -> std::time::Duration { <fencepost_models::time::Mono>::saturating_since(a0, a1) }
fn i336() where fencepost_models::time::Mono: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Add<std::time::Duration> + std::ops::Sub<std::time::Duration> {}
use fencepost_models::time::LocalClock as _;
fn i338(it: &fencepost_models::time::LocalClock) { match it { fencepost_models::time::LocalClock { wall: f0, mono: f1 } => { let _: *const fencepost_models::time::Wall = f0; let _: *const fencepost_models::time::Mono = f1; } } }
fn i339() where fencepost_models::time::LocalClock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::time::nanos as _;
fn i341(a0: std::time::Duration) -> u64 { fencepost_models::time::nanos(a0) }
use fencepost_models::zookeeper::client as _;
use fencepost_models::zookeeper::election as _;
use fencepost_models::zookeeper::jute as _;
use fencepost_models::zookeeper::protocol as _;
use fencepost_models::zookeeper::server as _;
use fencepost_models::zookeeper::tree as _;
use fencepost_models::zookeeper::txn as _;
use fencepost_models::zookeeper::EnsembleSettings as _;
fn i350(it: &fencepost_models::zookeeper::EnsembleSettings) { match it { fencepost_models::zookeeper::EnsembleSettings { servers: f0, tick: f1, init_limit: f2, sync_limit: f3, logs_before_ack: f4 } => { let _: *const std::collections::BTreeMap<fencepost_models::zookeeper::protocol::ServerId, fencepost_models::machine::NodeId> = f0; let _: *const std::time::Duration = f1; let _: *const u32 = f2; let _: *const u32 = f3; let _: *const bool = f4; } } }
fn i351(a0: impl std::iter::IntoIterator<Item = fencepost_models::machine::NodeId>) -> fencepost_models::zookeeper::EnsembleSettings { <fencepost_models::zookeeper::EnsembleSettings>::new(a0) }
fn i352() where fencepost_models::zookeeper::EnsembleSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::is_path as _;
fn i354(a0: &str) -> bool { fencepost_models::zookeeper::is_path(a0) }
use fencepost_models::locks::curator::InterProcessMutex as _;
fn i356(it: &fencepost_models::locks::curator::InterProcessMutex) { match it { fencepost_models::locks::curator::InterProcessMutex { .. } => { } } }
fn i357(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::curator::CuratorSettings) -> fencepost_models::locks::curator::InterProcessMutex { <fencepost_models::locks::curator::InterProcessMutex>::new(a0, a1, a2) }
fn i358() where fencepost_models::locks::curator::InterProcessMutex: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::curator::MAX_RETRIES_LIMIT as _;
const i360: u32 = fencepost_models::locks::curator::MAX_RETRIES_LIMIT;
use fencepost_models::locks::curator::Reaction as _;
fn i362(it: &fencepost_models::locks::curator::Reaction) { match it { fencepost_models::locks::curator::Reaction::Stops {  } => { } _ => {} } }
fn i363(it: &fencepost_models::locks::curator::Reaction) { match it { fencepost_models::locks::curator::Reaction::GoesOn {  } => { } _ => {} } }
fn i364(it: &fencepost_models::locks::curator::Reaction) { use fencepost_models::locks::curator::Reaction as E; match it { E::Stops { .. } | E::GoesOn { .. } => {} } }
const i365: &'static [(&'static str,fencepost_models::locks::curator::Reaction,)] = <fencepost_models::locks::curator::Reaction>::ALL;
const fn i366(a0: fencepost_models::locks::curator::Reaction) -> &'static str { <fencepost_models::locks::curator::Reaction>::as_str(a0) }
fn i367() where fencepost_models::locks::curator::Reaction: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::curator::OnReconnected as _;
fn i369(it: &fencepost_models::locks::curator::OnReconnected) { match it { fencepost_models::locks::curator::OnReconnected::GoesOn {  } => { } _ => {} } }
fn i370(it: &fencepost_models::locks::curator::OnReconnected) { match it { fencepost_models::locks::curator::OnReconnected::Checks {  } => { } _ => {} } }
fn i371(it: &fencepost_models::locks::curator::OnReconnected) { use fencepost_models::locks::curator::OnReconnected as E; match it { E::GoesOn { .. } | E::Checks { .. } => {} } }
const i372: &'static [(&'static str,fencepost_models::locks::curator::OnReconnected,)] = <fencepost_models::locks::curator::OnReconnected>::ALL;
const fn i373(a0: fencepost_models::locks::curator::OnReconnected) -> &'static str { <fencepost_models::locks::curator::OnReconnected>::as_str(a0) }
fn i374() where fencepost_models::locks::curator::OnReconnected: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::curator::CuratorSettings as _;
fn i376(it: &fencepost_models::locks::curator::CuratorSettings) { match it { fencepost_models::locks::curator::CuratorSettings { path: f0, session_timeout: f1, connection_timeout: f2, retry_base: f3, max_retries: f4, protection: f5, on_suspended: f6, on_lost: f7, on_reconnected: f8, token: f9 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const u32 = f4; let _: *const bool = f5; let _: *const fencepost_models::locks::curator::Reaction = f6; let _: *const fencepost_models::locks::curator::Reaction = f7; let _: *const fencepost_models::locks::curator::OnReconnected = f8; let _: *const fencepost_models::locks::zookeeper::Token = f9; } } }
fn i377() where fencepost_models::locks::curator::CuratorSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::jvm::JvmLockSettings as _;
fn i379(it: &fencepost_models::locks::jvm::JvmLockSettings) { match it { fencepost_models::locks::jvm::JvmLockSettings { name: f0, fair: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const bool = f1; } } }
fn i380() where fencepost_models::locks::jvm::JvmLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::jvm::JvmLock as _;
fn i382(it: &fencepost_models::locks::jvm::JvmLock) { match it { fencepost_models::locks::jvm::JvmLock { .. } => { } } }
fn i383(a0: fencepost_models::locks::jvm::JvmLockSettings) -> fencepost_models::locks::jvm::JvmLock { <fencepost_models::locks::jvm::JvmLock>::new(a0) }
fn i384<'s>(a0: &'s fencepost_models::locks::jvm::JvmLock, a1: fencepost_models::process::Host) -> fencepost_models::locks::jvm::JvmThread { <fencepost_models::locks::jvm::JvmLock>::of_thread(a0, a1) }
fn i385() where fencepost_models::locks::jvm::JvmLock: std::clone::Clone + std::marker::Unpin {}
use fencepost_models::locks::jvm::JvmThread as _;
fn i387(it: &fencepost_models::locks::jvm::JvmThread) { match it { fencepost_models::locks::jvm::JvmThread { .. } => { } } }
fn i388() where fencepost_models::locks::jvm::JvmThread: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::none::NoLock as _;
fn i390(it: &fencepost_models::locks::none::NoLock) { match it { fencepost_models::locks::none::NoLock {  } => { } } }
fn i391() where fencepost_models::locks::none::NoLock: fencepost_models::locks::Lock + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::own::OwnLock as _;
async fn i393<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This) -> This::Guard { This::acquire(a0).await }
async fn i394<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This, a1: &This::Guard) -> fencepost_models::note::ReleaseOutcome { This::release(a0, a1).await }
fn i395<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This, a1: &This::Guard) -> std::option::Option<u64> { This::token(a0, a1) }
async fn i396<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This, a1: &This::Guard) -> std::option::Option<bool> { This::is_held(a0, a1).await }
fn i397<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This) -> std::option::Option<std::time::Duration> { This::extends_every(a0) }
async fn i398<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This, a1: &This::Guard) -> bool { This::extend(a0, a1).await }
mod i399 { struct Mine<X>(X); impl<X> fencepost_models::locks::own::OwnLock for Mine<X> where X: Sized { type Guard = (); async fn acquire(self: &Self) -> Self::Guard { loop {} } async fn release(self: &Self, a1: &Self::Guard) -> fencepost_models::note::ReleaseOutcome { loop {} } } }
use fencepost_models::locks::own::Own as _;
fn i401<L: fencepost_models::locks::own::OwnLock>(it: &fencepost_models::locks::own::Own<L>) { match it { fencepost_models::locks::own::Own { .. } => { } } }
fn i402<L: fencepost_models::locks::own::OwnLock + 'static>(a0: fencepost_models::process::Host, a1: fencepost_models::note::Name, a2: L) -> fencepost_models::locks::own::Own<L> { <fencepost_models::locks::own::Own<L>>::new(a0, a1, a2) }
fn i403<L: fencepost_models::locks::own::OwnLock + 'static>(_: &fencepost_models::locks::own::Own<L>) where L::Guard: 'static { fn has<L: fencepost_models::locks::own::OwnLock + 'static, X: fencepost_models::locks::Lock>() where L::Guard: 'static {} has::<L, fencepost_models::locks::own::Own<L>>() }
use fencepost_models::locks::own::work_under as _;
async fn i405<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: (std::time::Duration,std::time::Duration,), a3: impl std::ops::AsyncFn(std::option::Option<u64>)) { fencepost_models::locks::own::work_under::<L>(a0, a1, a2, a3).await }
use fencepost_models::locks::redis::set_nx as _;
use fencepost_models::locks::redis::set_nx_plain_del as _;
use fencepost_models::locks::redis::setnx_expire as _;
use fencepost_models::locks::redis::RedisLockSettings as _;
fn i410(it: &fencepost_models::locks::redis::RedisLockSettings) { match it { fencepost_models::locks::redis::RedisLockSettings { key: f0, ttl: f1, poll: f2, poll_jitter: f3, timeout: f4, release_retries: f5, discovery: f6, check_role: f7, wait_replicas: f8, wait_timeout: f9 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const std::time::Duration = f4; let _: *const u32 = f5; let _: *const fencepost_models::redis::client::Discovery = f6; let _: *const bool = f7; let _: *const u32 = f8; let _: *const std::time::Duration = f9; } } }
fn i411() where fencepost_models::locks::redis::RedisLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::multi as _;
use fencepost_models::locks::redisson::rlock as _;
use fencepost_models::locks::redisson::RedissonSettings as _;
fn i415(it: &fencepost_models::locks::redisson::RedissonSettings) { match it { fencepost_models::locks::redisson::RedissonSettings { key: f0, lease: f1, watchdog_timeout: f2, check_synced_slaves: f3, slaves_sync_timeout: f4, timeout: f5, retry: f6 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::option::Option<std::time::Duration> = f1; let _: *const std::time::Duration = f2; let _: *const bool = f3; let _: *const std::time::Duration = f4; let _: *const std::time::Duration = f5; let _: *const std::time::Duration = f6; } } }
const fn i416<'s>(a0: &'s fencepost_models::locks::redisson::RedissonSettings) -> std::time::Duration { <fencepost_models::locks::redisson::RedissonSettings>::lasts(a0) }
fn i417() where fencepost_models::locks::redisson::RedissonSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::AskNodes as _;
fn i419(it: &fencepost_models::locks::redlock::AskNodes) { match it { fencepost_models::locks::redlock::AskNodes::InParallel {  } => { } _ => {} } }
fn i420(it: &fencepost_models::locks::redlock::AskNodes) { match it { fencepost_models::locks::redlock::AskNodes::InTurn {  } => { } _ => {} } }
fn i421(it: &fencepost_models::locks::redlock::AskNodes) { use fencepost_models::locks::redlock::AskNodes as E; match it { E::InParallel { .. } | E::InTurn { .. } => {} } }
const i422: &'static [(&'static str,fencepost_models::locks::redlock::AskNodes,)] = <fencepost_models::locks::redlock::AskNodes>::ALL;
const fn i423(a0: fencepost_models::locks::redlock::AskNodes) -> &'static str { <fencepost_models::locks::redlock::AskNodes>::as_str(a0) }
fn i424() where fencepost_models::locks::redlock::AskNodes: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::Clock as _;
fn i426(it: &fencepost_models::locks::redlock::Clock) { match it { fencepost_models::locks::redlock::Clock::Monotonic {  } => { } _ => {} } }
fn i427(it: &fencepost_models::locks::redlock::Clock) { match it { fencepost_models::locks::redlock::Clock::Wall {  } => { } _ => {} } }
fn i428(it: &fencepost_models::locks::redlock::Clock) { use fencepost_models::locks::redlock::Clock as E; match it { E::Monotonic { .. } | E::Wall { .. } => {} } }
const i429: &'static [(&'static str,fencepost_models::locks::redlock::Clock,)] = <fencepost_models::locks::redlock::Clock>::ALL;
const fn i430(a0: fencepost_models::locks::redlock::Clock) -> &'static str { <fencepost_models::locks::redlock::Clock>::as_str(a0) }
fn i431() where fencepost_models::locks::redlock::Clock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::RedlockSettings as _;
fn i433(it: &fencepost_models::locks::redlock::RedlockSettings) { match it { fencepost_models::locks::redlock::RedlockSettings { key: f0, ttl: f1, timeout: f2, ask: f3, wait: f4, clock: f5, drift_ppm: f6, drift_margin: f7, validity_check: f8, retry_delay: f9, tries: f10, release_after: f11, release_retries: f12, extend: f13, extend_before: f14, token: f15 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const fencepost_models::locks::redlock::AskNodes = f3; let _: *const fencepost_models::locks::redlock::WaitFor = f4; let _: *const fencepost_models::locks::redlock::Clock = f5; let _: *const u32 = f6; let _: *const std::time::Duration = f7; let _: *const bool = f8; let _: *const (std::time::Duration,std::time::Duration,) = f9; let _: *const u32 = f10; let _: *const fencepost_models::locks::redlock::ReleaseAfter = f11; let _: *const u32 = f12; let _: *const bool = f13; let _: *const std::time::Duration = f14; let _: *const fencepost_models::locks::redlock::Tokens = f15; } } }
fn i434<'s>(a0: &'s fencepost_models::locks::redlock::RedlockSettings) -> std::time::Duration { <fencepost_models::locks::redlock::RedlockSettings>::allowance(a0) }
fn i435(a0: fencepost_models::locks::redlock::RedlockSettings) -> fencepost_models::locks::redlock::RedlockSettings { <fencepost_models::locks::redlock::RedlockSettings>::as_node_redlock(a0) }
fn i436() where fencepost_models::locks::redlock::RedlockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::ReleaseAfter as _;
fn i438(it: &fencepost_models::locks::redlock::ReleaseAfter) { match it { fencepost_models::locks::redlock::ReleaseAfter::EachTry {  } => { } _ => {} } }
fn i439(it: &fencepost_models::locks::redlock::ReleaseAfter) { match it { fencepost_models::locks::redlock::ReleaseAfter::Tries {  } => { } _ => {} } }
fn i440(it: &fencepost_models::locks::redlock::ReleaseAfter) { use fencepost_models::locks::redlock::ReleaseAfter as E; match it { E::EachTry { .. } | E::Tries { .. } => {} } }
const i441: &'static [(&'static str,fencepost_models::locks::redlock::ReleaseAfter,)] = <fencepost_models::locks::redlock::ReleaseAfter>::ALL;
const fn i442(a0: fencepost_models::locks::redlock::ReleaseAfter) -> &'static str { <fencepost_models::locks::redlock::ReleaseAfter>::as_str(a0) }
fn i443() where fencepost_models::locks::redlock::ReleaseAfter: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::Tokens as _;
fn i445(it: &fencepost_models::locks::redlock::Tokens) { match it { fencepost_models::locks::redlock::Tokens::None {  } => { } _ => {} } }
fn i446(it: &fencepost_models::locks::redlock::Tokens) { match it { fencepost_models::locks::redlock::Tokens::ValueAsToken {  } => { } _ => {} } }
fn i447(it: &fencepost_models::locks::redlock::Tokens) { use fencepost_models::locks::redlock::Tokens as E; match it { E::None { .. } | E::ValueAsToken { .. } => {} } }
const i448: &'static [(&'static str,fencepost_models::locks::redlock::Tokens,)] = <fencepost_models::locks::redlock::Tokens>::ALL;
const fn i449(a0: fencepost_models::locks::redlock::Tokens) -> &'static str { <fencepost_models::locks::redlock::Tokens>::as_str(a0) }
fn i450() where fencepost_models::locks::redlock::Tokens: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::WaitFor as _;
fn i452(it: &fencepost_models::locks::redlock::WaitFor) { match it { fencepost_models::locks::redlock::WaitFor::All {  } => { } _ => {} } }
fn i453(it: &fencepost_models::locks::redlock::WaitFor) { match it { fencepost_models::locks::redlock::WaitFor::Majority {  } => { } _ => {} } }
fn i454(it: &fencepost_models::locks::redlock::WaitFor) { use fencepost_models::locks::redlock::WaitFor as E; match it { E::All { .. } | E::Majority { .. } => {} } }
const i455: &'static [(&'static str,fencepost_models::locks::redlock::WaitFor,)] = <fencepost_models::locks::redlock::WaitFor>::ALL;
const fn i456(a0: fencepost_models::locks::redlock::WaitFor) -> &'static str { <fencepost_models::locks::redlock::WaitFor>::as_str(a0) }
fn i457() where fencepost_models::locks::redlock::WaitFor: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::Redlock as _;
fn i459(it: &fencepost_models::locks::redlock::Redlock) { match it { fencepost_models::locks::redlock::Redlock { .. } => { } } }
fn i460(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::redlock::RedlockSettings) -> fencepost_models::locks::redlock::Redlock { <fencepost_models::locks::redlock::Redlock>::new(a0, a1, a2) }
fn i461() where fencepost_models::locks::redlock::Redlock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::WriteLock as _;
fn i463(it: &fencepost_models::locks::zookeeper::WriteLock) { match it { fencepost_models::locks::zookeeper::WriteLock { .. } => { } } }
fn i464(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::zookeeper::ZooKeeperLockSettings) -> fencepost_models::locks::zookeeper::WriteLock { <fencepost_models::locks::zookeeper::WriteLock>::new(a0, a1, a2) }
fn i465() where fencepost_models::locks::zookeeper::WriteLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::Watching as _;
fn i467(it: &fencepost_models::locks::zookeeper::Watching) { match it { fencepost_models::locks::zookeeper::Watching::Predecessor {  } => { } _ => {} } }
fn i468(it: &fencepost_models::locks::zookeeper::Watching) { match it { fencepost_models::locks::zookeeper::Watching::Parent {  } => { } _ => {} } }
fn i469(it: &fencepost_models::locks::zookeeper::Watching) { use fencepost_models::locks::zookeeper::Watching as E; match it { E::Predecessor { .. } | E::Parent { .. } => {} } }
const i470: &'static [(&'static str,fencepost_models::locks::zookeeper::Watching,)] = <fencepost_models::locks::zookeeper::Watching>::ALL;
const fn i471(a0: fencepost_models::locks::zookeeper::Watching) -> &'static str { <fencepost_models::locks::zookeeper::Watching>::as_str(a0) }
fn i472() where fencepost_models::locks::zookeeper::Watching: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::OnDisconnect as _;
fn i474(it: &fencepost_models::locks::zookeeper::OnDisconnect) { match it { fencepost_models::locks::zookeeper::OnDisconnect::GivesUp {  } => { } _ => {} } }
fn i475(it: &fencepost_models::locks::zookeeper::OnDisconnect) { match it { fencepost_models::locks::zookeeper::OnDisconnect::Ignores {  } => { } _ => {} } }
fn i476(it: &fencepost_models::locks::zookeeper::OnDisconnect) { use fencepost_models::locks::zookeeper::OnDisconnect as E; match it { E::GivesUp { .. } | E::Ignores { .. } => {} } }
const i477: &'static [(&'static str,fencepost_models::locks::zookeeper::OnDisconnect,)] = <fencepost_models::locks::zookeeper::OnDisconnect>::ALL;
const fn i478(a0: fencepost_models::locks::zookeeper::OnDisconnect) -> &'static str { <fencepost_models::locks::zookeeper::OnDisconnect>::as_str(a0) }
fn i479() where fencepost_models::locks::zookeeper::OnDisconnect: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::Leftover as _;
fn i481(it: &fencepost_models::locks::zookeeper::Leftover) { match it { fencepost_models::locks::zookeeper::Leftover::Removed {  } => { } _ => {} } }
fn i482(it: &fencepost_models::locks::zookeeper::Leftover) { match it { fencepost_models::locks::zookeeper::Leftover::Reused {  } => { } _ => {} } }
fn i483(it: &fencepost_models::locks::zookeeper::Leftover) { use fencepost_models::locks::zookeeper::Leftover as E; match it { E::Removed { .. } | E::Reused { .. } => {} } }
const i484: &'static [(&'static str,fencepost_models::locks::zookeeper::Leftover,)] = <fencepost_models::locks::zookeeper::Leftover>::ALL;
const fn i485(a0: fencepost_models::locks::zookeeper::Leftover) -> &'static str { <fencepost_models::locks::zookeeper::Leftover>::as_str(a0) }
fn i486() where fencepost_models::locks::zookeeper::Leftover: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::Token as _;
fn i488(it: &fencepost_models::locks::zookeeper::Token) { match it { fencepost_models::locks::zookeeper::Token::Czxid {  } => { } _ => {} } }
fn i489(it: &fencepost_models::locks::zookeeper::Token) { match it { fencepost_models::locks::zookeeper::Token::Sequence {  } => { } _ => {} } }
fn i490(it: &fencepost_models::locks::zookeeper::Token) { use fencepost_models::locks::zookeeper::Token as E; match it { E::Czxid { .. } | E::Sequence { .. } => {} } }
const i491: &'static [(&'static str,fencepost_models::locks::zookeeper::Token,)] = <fencepost_models::locks::zookeeper::Token>::ALL;
const fn i492(a0: fencepost_models::locks::zookeeper::Token) -> &'static str { <fencepost_models::locks::zookeeper::Token>::as_str(a0) }
fn i493() where fencepost_models::locks::zookeeper::Token: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::ZooKeeperLockSettings as _;
fn i495(it: &fencepost_models::locks::zookeeper::ZooKeeperLockSettings) { match it { fencepost_models::locks::zookeeper::ZooKeeperLockSettings { path: f0, session_timeout: f1, watching: f2, on_disconnect: f3, leftover: f4, token: f5 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const fencepost_models::locks::zookeeper::Watching = f2; let _: *const fencepost_models::locks::zookeeper::OnDisconnect = f3; let _: *const fencepost_models::locks::zookeeper::Leftover = f4; let _: *const fencepost_models::locks::zookeeper::Token = f5; } } }
fn i496() where fencepost_models::locks::zookeeper::ZooKeeperLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::address::REDIS_PORT as _;
const i498: u16 = fencepost_models::redis::address::REDIS_PORT;
use fencepost_models::redis::address::SENTINEL_PORT as _;
const i500: u16 = fencepost_models::redis::address::SENTINEL_PORT;
use fencepost_models::redis::address::AddressBook as _;
fn i502(it: &fencepost_models::redis::address::AddressBook) { match it { fencepost_models::redis::address::AddressBook { .. } => { } } }
fn i503(a0: impl std::iter::IntoIterator<Item = (fencepost_models::machine::NodeId,std::net::SocketAddr,)>) -> fencepost_models::redis::address::AddressBook { <fencepost_models::redis::address::AddressBook>::open(a0) }
fn i504() where fencepost_models::redis::address::AddressBook: std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Drop {}
use fencepost_models::redis::address::host as _;
fn i506(a0: fencepost_models::machine::NodeId) -> std::string::String { fencepost_models::redis::address::host(a0) }
use fencepost_models::redis::address::redis_port as _;
fn i508(a0: fencepost_models::machine::NodeId) -> u16 { fencepost_models::redis::address::redis_port(a0) }
use fencepost_models::redis::address::sentinel_port as _;
fn i510(a0: fencepost_models::machine::NodeId) -> u16 { fencepost_models::redis::address::sentinel_port(a0) }
use fencepost_models::redis::address::node as _;
fn i512(a0: &[u8], a1: &[u8]) -> std::option::Option<fencepost_models::machine::NodeId> { fencepost_models::redis::address::node(a0, a1) }
use fencepost_models::redis::client::reshard as _;
use fencepost_models::redis::client::Address as _;
fn i515(it: &fencepost_models::redis::client::Address) { match it { fencepost_models::redis::client::Address::Server { 0: f0 } => { let _: *const fencepost_models::machine::NodeId = f0; } _ => {} } }
fn i516(it: &fencepost_models::redis::client::Address) { match it { fencepost_models::redis::client::Address::Sentinels { nodes: f0, master_name: f1 } => { let _: *const std::vec::Vec<fencepost_models::machine::NodeId> = f0; let _: *const bytes::Bytes = f1; } _ => {} } }
fn i517(it: &fencepost_models::redis::client::Address) { match it { fencepost_models::redis::client::Address::Cluster { nodes: f0 } => { let _: *const std::vec::Vec<fencepost_models::machine::NodeId> = f0; } _ => {} } }
fn i518(it: &fencepost_models::redis::client::Address) { use fencepost_models::redis::client::Address as E; match it { E::Server { .. } | E::Sentinels { .. } | E::Cluster { .. } => {} } }
fn i519() where fencepost_models::redis::client::Address: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost_models::machine::NodeId> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::Discovery as _;
fn i521(it: &fencepost_models::redis::client::Discovery) { match it { fencepost_models::redis::client::Discovery::OnConnect {  } => { } _ => {} } }
fn i522(it: &fencepost_models::redis::client::Discovery) { match it { fencepost_models::redis::client::Discovery::Listening {  } => { } _ => {} } }
fn i523(it: &fencepost_models::redis::client::Discovery) { match it { fencepost_models::redis::client::Discovery::Scanning {  } => { } _ => {} } }
fn i524(it: &fencepost_models::redis::client::Discovery) { use fencepost_models::redis::client::Discovery as E; match it { E::OnConnect { .. } | E::Listening { .. } | E::Scanning { .. } => {} } }
const i525: [(&'static str,fencepost_models::redis::client::Discovery,); 3] = <fencepost_models::redis::client::Discovery>::ALL;
const fn i526(a0: fencepost_models::redis::client::Discovery) -> &'static str { <fencepost_models::redis::client::Discovery>::as_str(a0) }
fn i527() where fencepost_models::redis::client::Discovery: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::PubSub as _;
fn i529(it: &fencepost_models::redis::client::PubSub) { match it { fencepost_models::redis::client::PubSub::Plain {  } => { } _ => {} } }
fn i530(it: &fencepost_models::redis::client::PubSub) { match it { fencepost_models::redis::client::PubSub::Sharded {  } => { } _ => {} } }
fn i531(it: &fencepost_models::redis::client::PubSub) { use fencepost_models::redis::client::PubSub as E; match it { E::Plain { .. } | E::Sharded { .. } => {} } }
const fn i532(a0: fencepost_models::redis::client::PubSub) -> &'static str { <fencepost_models::redis::client::PubSub>::publish(a0) }
fn i533() where fencepost_models::redis::client::PubSub: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::Subscription as _;
fn i535(it: &fencepost_models::redis::client::Subscription) { match it { fencepost_models::redis::client::Subscription { .. } => { } } }
async fn i536(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: (fencepost_models::redis::client::PubSub,bytes::Bytes,), a3: std::time::Duration, a4: std::time::Duration) -> std::result::Result<fencepost_models::redis::client::Subscription, fencepost_models::redis::client::CallError> { <fencepost_models::redis::client::Subscription>::open(a0, a1, a2, a3, a4).await }
const fn i537<'s>(a0: &'s fencepost_models::redis::client::Subscription) -> fencepost_models::machine::NodeId { <fencepost_models::redis::client::Subscription>::node(a0) }
async fn i538<'s>(a0: &'s mut fencepost_models::redis::client::Subscription) -> std::result::Result<bytes::Bytes, fencepost_models::redis::client::CallError> { <fencepost_models::redis::client::Subscription>::message(a0).await }
fn i539() where fencepost_models::redis::client::Subscription: std::marker::Unpin {}
use fencepost_models::redis::client::CallError as _;
fn i541(it: &fencepost_models::redis::client::CallError) { match it { fencepost_models::redis::client::CallError::NotConnected {  } => { } _ => {} } }
fn i542(it: &fencepost_models::redis::client::CallError) { match it { fencepost_models::redis::client::CallError::TimedOut {  } => { } _ => {} } }
fn i543(it: &fencepost_models::redis::client::CallError) { match it { fencepost_models::redis::client::CallError::Closed { 0: f0 } => { let _: *const fencepost_models::machine::CloseReason = f0; } _ => {} } }
fn i544(it: &fencepost_models::redis::client::CallError) { match it { fencepost_models::redis::client::CallError::Refused {  } => { } _ => {} } }
fn i545(it: &fencepost_models::redis::client::CallError) { use fencepost_models::redis::client::CallError as E; match it { E::NotConnected { .. } | E::TimedOut { .. } | E::Closed { .. } | E::Refused { .. } => {} } }
fn i546() where fencepost_models::redis::client::CallError: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost_models::process::TimedOut> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::unless_refused as _;
fn i548(a0: std::result::Result<fencepost_models::redis::resp::Reply, fencepost_models::redis::client::CallError>) -> std::result::Result<fencepost_models::redis::resp::Reply, fencepost_models::redis::client::CallError> { fencepost_models::redis::client::unless_refused(a0) }
use fencepost_models::redis::client::Script as _;
fn i550(it: &fencepost_models::redis::client::Script) { match it { fencepost_models::redis::client::Script { .. } => { } } }
fn i551(a0: &'static str) -> fencepost_models::redis::client::Script { <fencepost_models::redis::client::Script>::new(a0) }
fn i552<'s, const K: usize, const A: usize>(a0: &'s fencepost_models::redis::client::Script, a1: [bytes::Bytes; K], a2: [bytes::Bytes; A]) -> fencepost_models::redis::client::ScriptCall { <fencepost_models::redis::client::Script>::call::<K, A>(a0, a1, a2) }
fn i553() where fencepost_models::redis::client::Script: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::ScriptCall as _;
fn i555(it: &fencepost_models::redis::client::ScriptCall) { match it { fencepost_models::redis::client::ScriptCall { .. } => { } } }
fn i556() where fencepost_models::redis::client::ScriptCall: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::ClientSettings as _;
fn i558(it: &fencepost_models::redis::client::ClientSettings) { match it { fencepost_models::redis::client::ClientSettings { timeout: f0, discovery: f1, checks_role: f2 } => { let _: *const std::time::Duration = f0; let _: *const fencepost_models::redis::client::Discovery = f1; let _: *const bool = f2; } } }
fn i559() where fencepost_models::redis::client::ClientSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::client::Client as _;
fn i561(it: &fencepost_models::redis::client::Client) { match it { fencepost_models::redis::client::Client { .. } => { } } }
fn i562(a0: fencepost_models::process::Host, a1: fencepost_models::redis::client::Address, a2: fencepost_models::redis::client::ClientSettings) -> fencepost_models::redis::client::Client { <fencepost_models::redis::client::Client>::new(a0, a1, a2) }
fn i563<'s>(a0: &'s fencepost_models::redis::client::Client) -> fencepost_models::redis::client::Client { <fencepost_models::redis::client::Client>::sibling(a0) }
async fn i564<'s>(a0: &'s mut fencepost_models::redis::client::Client, a1: &[u8]) -> std::result::Result<fencepost_models::machine::NodeId, fencepost_models::redis::client::CallError> { <fencepost_models::redis::client::Client>::home(a0, a1).await }
fn i565<'s>(a0: &'s fencepost_models::redis::client::Client) -> std::option::Option<fencepost_models::machine::NodeId> { <fencepost_models::redis::client::Client>::heard(a0) }
fn i566<'s>(a0: &'s mut fencepost_models::redis::client::Client) { <fencepost_models::redis::client::Client>::forget_slots(a0) }
async fn i567<'s>(a0: &'s mut fencepost_models::redis::client::Client, a1: std::sync::Arc<[bytes::Bytes]>) -> std::result::Result<fencepost_models::redis::resp::Reply, fencepost_models::redis::client::CallError> { <fencepost_models::redis::client::Client>::call(a0, a1).await }
async fn i568<'s>(a0: &'s mut fencepost_models::redis::client::Client, a1: std::sync::Arc<[bytes::Bytes]>) -> std::result::Result<fencepost_models::redis::resp::Reply, fencepost_models::redis::client::CallError> { <fencepost_models::redis::client::Client>::call_on_same(a0, a1).await }
async fn i569<'s>(a0: &'s mut fencepost_models::redis::client::Client, a1: &fencepost_models::redis::client::ScriptCall) -> std::result::Result<fencepost_models::redis::resp::Reply, fencepost_models::redis::client::CallError> { <fencepost_models::redis::client::Client>::run(a0, a1).await }
fn i570() where fencepost_models::redis::client::Client: std::marker::Unpin {}
use fencepost_models::redis::cluster::Body as _;
fn i572(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::Ping { 0: f0 } => { let _: *const fencepost_models::redis::cluster::Gossip = f0; } _ => {} } }
fn i573(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::Pong { 0: f0 } => { let _: *const fencepost_models::redis::cluster::Gossip = f0; } _ => {} } }
fn i574(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::Meet { 0: f0 } => { let _: *const fencepost_models::redis::cluster::Gossip = f0; } _ => {} } }
fn i575(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::Fail { about: f0 } => { let _: *const fencepost_models::redis::cluster::NodeName = f0; } _ => {} } }
fn i576(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::Publish { channel: f0, message: f1, sharded: f2 } => { let _: *const bytes::Bytes = f0; let _: *const bytes::Bytes = f1; let _: *const bool = f2; } _ => {} } }
fn i577(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::FailoverAuthRequest {  } => { } _ => {} } }
fn i578(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::FailoverAuthAck {  } => { } _ => {} } }
fn i579(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::Update { about: f0, config_epoch: f1, slots: f2 } => { let _: *const fencepost_models::redis::cluster::NodeName = f0; let _: *const u64 = f1; let _: *const fencepost_models::redis::cluster::SlotSet = f2; } _ => {} } }
fn i580(it: &fencepost_models::redis::cluster::Body) { match it { fencepost_models::redis::cluster::Body::ManualFailoverStart {  } => { } _ => {} } }
fn i581(it: &fencepost_models::redis::cluster::Body) { use fencepost_models::redis::cluster::Body as E; match it { E::Ping { .. } | E::Pong { .. } | E::Meet { .. } | E::Fail { .. } | E::Publish { .. } | E::FailoverAuthRequest { .. } | E::FailoverAuthAck { .. } | E::Update { .. } | E::ManualFailoverStart { .. } => {} } }
fn i582() where fencepost_models::redis::cluster::Body: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::BusMessage as _;
fn i584(it: &fencepost_models::redis::cluster::BusMessage) { match it { fencepost_models::redis::cluster::BusMessage { sender: f0, current_epoch: f1, config_epoch: f2, offset: f3, slots: f4, master: f5, flags: f6, is_ok: f7, is_paused: f8, force_ack: f9, body: f10 } => { let _: *const fencepost_models::redis::cluster::NodeName = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const fencepost_models::redis::cluster::SlotSet = f4; let _: *const std::option::Option<fencepost_models::redis::cluster::NodeName> = f5; let _: *const fencepost_models::redis::cluster::Flags = f6; let _: *const bool = f7; let _: *const bool = f8; let _: *const bool = f9; let _: *const fencepost_models::redis::cluster::Body = f10; } } }
fn i585<'s>(a0: &'s fencepost_models::redis::cluster::BusMessage) -> std::borrow::Cow<'static, str> { <fencepost_models::redis::cluster::BusMessage>::name(a0) }
fn i586() where fencepost_models::redis::cluster::BusMessage: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::Gossip as _;
fn i588(it: fencepost_models::redis::cluster::Gossip) -> smallvec::SmallVec<[fencepost_models::redis::cluster::GossipEntry; 4]> { it }
use fencepost_models::redis::cluster::GossipEntry as _;
fn i590(it: &fencepost_models::redis::cluster::GossipEntry) { match it { fencepost_models::redis::cluster::GossipEntry { name: f0, address: f1, flags: f2, pong_received_s: f3 } => { let _: *const fencepost_models::redis::cluster::NodeName = f0; let _: *const std::option::Option<fencepost_models::machine::NodeId> = f1; let _: *const fencepost_models::redis::cluster::Flags = f2; let _: *const u32 = f3; } } }
fn i591() where fencepost_models::redis::cluster::GossipEntry: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::Flags as _;
fn i593(it: &fencepost_models::redis::cluster::Flags) { match it { fencepost_models::redis::cluster::Flags { .. } => { } } }
const i594: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::MASTER;
const i595: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::REPLICA;
const i596: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::PFAIL;
const i597: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::FAIL;
const i598: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::MYSELF;
const i599: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::HANDSHAKE;
const i600: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::NOADDR;
const i601: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::MEET;
const i602: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::MIGRATE_TO;
const i603: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::NOFAILOVER;
const fn i604(a0: fencepost_models::redis::cluster::Flags, a1: fencepost_models::redis::cluster::Flags) -> fencepost_models::redis::cluster::Flags { <fencepost_models::redis::cluster::Flags>::with(a0, a1) }
const fn i605(a0: fencepost_models::redis::cluster::Flags, a1: fencepost_models::redis::cluster::Flags) -> fencepost_models::redis::cluster::Flags { <fencepost_models::redis::cluster::Flags>::without(a0, a1) }
const fn i606(a0: fencepost_models::redis::cluster::Flags, a1: fencepost_models::redis::cluster::Flags) -> bool { <fencepost_models::redis::cluster::Flags>::any_of(a0, a1) }
fn i607() where fencepost_models::redis::cluster::Flags: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::NodeName as _;
fn i609(it: &fencepost_models::redis::cluster::NodeName) { match it { fencepost_models::redis::cluster::NodeName { .. } => { } } }
fn i610(a0: fencepost_models::machine::NodeId) -> fencepost_models::redis::cluster::NodeName { <fencepost_models::redis::cluster::NodeName>::of(a0) }
fn i611() where fencepost_models::redis::cluster::NodeName: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::ClusterSettings as _;
fn i613(it: &fencepost_models::redis::cluster::ClusterSettings) { match it { fencepost_models::redis::cluster::ClusterSettings { nodes: f0, node_timeout: f1, require_full_coverage: f2, replica_validity_factor: f3, migration_barrier: f4, allow_replica_migration: f5, allow_reads_when_down: f6, replica_no_failover: f7 } => { let _: *const std::vec::Vec<fencepost_models::redis::cluster::KnownNode> = f0; let _: *const std::time::Duration = f1; let _: *const bool = f2; let _: *const u32 = f3; let _: *const u32 = f4; let _: *const bool = f5; let _: *const bool = f6; let _: *const bool = f7; } } }
fn i614(a0: &[fencepost_models::machine::NodeId], a1: &[fencepost_models::machine::NodeId]) -> fencepost_models::redis::cluster::ClusterSettings { <fencepost_models::redis::cluster::ClusterSettings>::of(a0, a1) }
fn i615() where fencepost_models::redis::cluster::ClusterSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::KnownNode as _;
fn i617(it: &fencepost_models::redis::cluster::KnownNode) { match it { fencepost_models::redis::cluster::KnownNode { node: f0, master: f1, slots: f2, config_epoch: f3 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const std::option::Option<fencepost_models::machine::NodeId> = f1; let _: *const fencepost_models::redis::cluster::SlotSet = f2; let _: *const u64 = f3; } } }
fn i618() where fencepost_models::redis::cluster::KnownNode: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::SLOTS as _;
const i620: u16 = fencepost_models::redis::cluster::SLOTS;
use fencepost_models::redis::cluster::SlotSet as _;
fn i622(it: &fencepost_models::redis::cluster::SlotSet) { match it { fencepost_models::redis::cluster::SlotSet { .. } => { } } }
const i623: fencepost_models::redis::cluster::SlotSet = <fencepost_models::redis::cluster::SlotSet>::EMPTY;
fn i624(a0: std::ops::RangeInclusive<u16>) -> fencepost_models::redis::cluster::SlotSet { <fencepost_models::redis::cluster::SlotSet>::range(a0) }
fn i625<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet) -> &'s [(u16,u16,)] { <fencepost_models::redis::cluster::SlotSet>::ranges(a0) }
fn i626<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet) -> impl std::iter::Iterator<Item = u16> + 's { <fencepost_models::redis::cluster::SlotSet>::iter(a0) }
fn i627<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet) -> std::option::Option<u16> { <fencepost_models::redis::cluster::SlotSet>::first(a0) }
const fn i628<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet) -> bool { <fencepost_models::redis::cluster::SlotSet>::is_empty(a0) }
fn i629<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet) -> usize { <fencepost_models::redis::cluster::SlotSet>::len(a0) }
fn i630<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet, a1: u16) -> bool { <fencepost_models::redis::cluster::SlotSet>::contains(a0, a1) }
fn i631<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet, a1: &fencepost_models::redis::cluster::SlotSet) -> fencepost_models::redis::cluster::SlotSet { <fencepost_models::redis::cluster::SlotSet>::union(a0, a1) }
fn i632<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet, a1: &fencepost_models::redis::cluster::SlotSet) -> fencepost_models::redis::cluster::SlotSet { <fencepost_models::redis::cluster::SlotSet>::intersection(a0, a1) }
fn i633<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet, a1: &fencepost_models::redis::cluster::SlotSet) -> fencepost_models::redis::cluster::SlotSet { <fencepost_models::redis::cluster::SlotSet>::minus(a0, a1) }
fn i634() where fencepost_models::redis::cluster::SlotSet: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::iter::FromIterator<u16> + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::cluster::key_slot as _;
fn i636(a0: &[u8]) -> u16 { fencepost_models::redis::cluster::key_slot(a0) }
use fencepost_models::redis::engine::Data as _;
fn i638(it: &fencepost_models::redis::engine::Data) { match it { fencepost_models::redis::engine::Data { .. } => { } } }
fn i639() where fencepost_models::redis::engine::Data: std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::engine::Change as _;
fn i641(it: &fencepost_models::redis::engine::Change) { match it { fencepost_models::redis::engine::Change::Set { key: f0, value: f1, expires_at_ms: f2 } => { let _: *const bytes::Bytes = f0; let _: *const bytes::Bytes = f1; let _: *const std::option::Option<i64> = f2; } _ => {} } }
fn i642(it: &fencepost_models::redis::engine::Change) { match it { fencepost_models::redis::engine::Change::Deleted { key: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i643(it: &fencepost_models::redis::engine::Change) { match it { fencepost_models::redis::engine::Change::Expired { key: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i644(it: &fencepost_models::redis::engine::Change) { match it { fencepost_models::redis::engine::Change::Evicted { key: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i645(it: &fencepost_models::redis::engine::Change) { use fencepost_models::redis::engine::Change as E; match it { E::Set { .. } | E::Deleted { .. } | E::Expired { .. } | E::Evicted { .. } => {} } }
fn i646() where fencepost_models::redis::engine::Change: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::engine::Engine as _;
fn i648(it: &fencepost_models::redis::engine::Engine) { match it { fencepost_models::redis::engine::Engine { .. } => { } } }
fn i649(a0: fencepost_models::random::Random) -> fencepost_models::redis::engine::Engine { <fencepost_models::redis::engine::Engine>::new(a0) }
fn i650<'s>(a0: &'s mut fencepost_models::redis::engine::Engine, a1: &[bytes::Bytes], a2: fencepost_models::time::Wall) -> fencepost_models::redis::resp::Reply { <fencepost_models::redis::engine::Engine>::execute(a0, a1, a2) }
fn i651<'s>(a0: &'s mut fencepost_models::redis::engine::Engine) -> std::vec::Drain<'s, fencepost_models::redis::engine::Change> { <fencepost_models::redis::engine::Engine>::take_changes(a0) }
fn i652<'s>(a0: &'s fencepost_models::redis::engine::Engine) -> u64 { <fencepost_models::redis::engine::Engine>::dirty(a0) }
fn i653<'s>(a0: &'s fencepost_models::redis::engine::Engine) -> [u64; 2] { <fencepost_models::redis::engine::Engine>::hits_and_misses(a0) }
fn i654<'s>(a0: &'s fencepost_models::redis::engine::Engine) -> usize { <fencepost_models::redis::engine::Engine>::volatile_keys(a0) }
fn i655<'s>(a0: &'s mut fencepost_models::redis::engine::Engine, a1: fencepost_models::time::Wall, a2: &mut fencepost_models::random::Random) { <fencepost_models::redis::engine::Engine>::expire_some(a0, a1, a2) }
fn i656() where fencepost_models::redis::engine::Engine: std::default::Default + std::fmt::Debug + std::marker::Unpin {}
use fencepost_models::redis::keyspace::Hash as _;
fn i658(it: &fencepost_models::redis::keyspace::Hash) { match it { fencepost_models::redis::keyspace::Hash { .. } => { } } }
fn i659<'s>(a0: &'s fencepost_models::redis::keyspace::Hash) -> usize { <fencepost_models::redis::keyspace::Hash>::len(a0) }
fn i660<'s>(a0: &'s fencepost_models::redis::keyspace::Hash) -> bool { <fencepost_models::redis::keyspace::Hash>::is_empty(a0) }
const fn i661<'s>(a0: &'s fencepost_models::redis::keyspace::Hash) -> bool { <fencepost_models::redis::keyspace::Hash>::is_list(a0) }
fn i662<'s>(a0: &'s fencepost_models::redis::keyspace::Hash, a1: &[u8]) -> std::option::Option<&'s bytes::Bytes> { <fencepost_models::redis::keyspace::Hash>::get(a0, a1) }
fn i663<'s>(a0: &'s mut fencepost_models::redis::keyspace::Hash, a1: bytes::Bytes, a2: bytes::Bytes, a3: fencepost_models::redis::keyspace::ListLimits) -> bool { <fencepost_models::redis::keyspace::Hash>::insert(a0, a1, a2, a3) }
fn i664<'s>(a0: &'s mut fencepost_models::redis::keyspace::Hash, a1: &[u8]) -> bool { <fencepost_models::redis::keyspace::Hash>::remove(a0, a1) }
fn i665<'s>(a0: &'s fencepost_models::redis::keyspace::Hash) -> impl std::iter::Iterator<Item = (&'s bytes::Bytes,&'s bytes::Bytes,)> { <fencepost_models::redis::keyspace::Hash>::iter(a0) }
fn i666() where fencepost_models::redis::keyspace::Hash: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::iter::FromIterator<(bytes::Bytes,bytes::Bytes,)> + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::keyspace::ListLimits as _;
fn i668(it: &fencepost_models::redis::keyspace::ListLimits) { match it { fencepost_models::redis::keyspace::ListLimits { fields: f0, bytes: f1 } => { let _: *const u64 = f0; let _: *const u64 = f1; } } }
fn i669() where fencepost_models::redis::keyspace::ListLimits: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::keyspace::Value as _;
fn i671(it: &fencepost_models::redis::keyspace::Value) { match it { fencepost_models::redis::keyspace::Value::String { 0: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i672(it: &fencepost_models::redis::keyspace::Value) { match it { fencepost_models::redis::keyspace::Value::Hash { 0: f0 } => { let _: *const fencepost_models::redis::keyspace::Hash = f0; } _ => {} } }
fn i673(it: &fencepost_models::redis::keyspace::Value) { use fencepost_models::redis::keyspace::Value as E; match it { E::String { .. } | E::Hash { .. } => {} } }
const fn i674<'s>(a0: &'s fencepost_models::redis::keyspace::Value) -> &'static str { <fencepost_models::redis::keyspace::Value>::type_name(a0) }
fn i675() where fencepost_models::redis::keyspace::Value: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::keyspace::Keyspace as _;
fn i677(it: &fencepost_models::redis::keyspace::Keyspace) { match it { fencepost_models::redis::keyspace::Keyspace { .. } => { } } }
fn i678<'s>(a0: &'s fencepost_models::redis::keyspace::Keyspace) -> usize { <fencepost_models::redis::keyspace::Keyspace>::len(a0) }
fn i679<'s>(a0: &'s fencepost_models::redis::keyspace::Keyspace) -> bool { <fencepost_models::redis::keyspace::Keyspace>::is_empty(a0) }
fn i680<'s>(a0: &'s fencepost_models::redis::keyspace::Keyspace) -> usize { <fencepost_models::redis::keyspace::Keyspace>::volatile_len(a0) }
fn i681<'s>(a0: &'s fencepost_models::redis::keyspace::Keyspace, a1: &[u8]) -> std::option::Option<&'s fencepost_models::redis::keyspace::Value> { <fencepost_models::redis::keyspace::Keyspace>::get(a0, a1) }
fn i682<'s>(a0: &'s fencepost_models::redis::keyspace::Keyspace, a1: &[u8]) -> std::option::Option<i64> { <fencepost_models::redis::keyspace::Keyspace>::expiry(a0, a1) }
fn i683<'s>(a0: &'s mut fencepost_models::redis::keyspace::Keyspace, a1: &bytes::Bytes, a2: i64) -> bool { <fencepost_models::redis::keyspace::Keyspace>::set_expiry(a0, a1, a2) }
fn i684<'s>(a0: &'s mut fencepost_models::redis::keyspace::Keyspace, a1: &[u8]) -> bool { <fencepost_models::redis::keyspace::Keyspace>::persist(a0, a1) }
fn i685<'s>(a0: &'s mut fencepost_models::redis::keyspace::Keyspace, a1: &[u8]) -> bool { <fencepost_models::redis::keyspace::Keyspace>::remove(a0, a1) }
fn i686<'s>(a0: &'s mut fencepost_models::redis::keyspace::Keyspace) -> impl std::iter::Iterator<Item = bytes::Bytes> + use<> { <fencepost_models::redis::keyspace::Keyspace>::clear(a0) }
fn i687<'s>(a0: &'s mut fencepost_models::redis::keyspace::Keyspace, a1: usize, a2: &mut fencepost_models::random::Random) -> smallvec::SmallVec<[bytes::Bytes; 20]> { <fencepost_models::redis::keyspace::Keyspace>::sample_volatile(a0, a1, a2) }
fn i688() where fencepost_models::redis::keyspace::Keyspace: std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::resp::CommandDecoder as _;
fn i690(it: &fencepost_models::redis::resp::CommandDecoder) { match it { fencepost_models::redis::resp::CommandDecoder { .. } => { } } }
fn i691<'s>(a0: &'s mut fencepost_models::redis::resp::CommandDecoder, a1: &[u8]) { <fencepost_models::redis::resp::CommandDecoder>::feed(a0, a1) }
fn i692<'s>(a0: &'s fencepost_models::redis::resp::CommandDecoder) -> usize { <fencepost_models::redis::resp::CommandDecoder>::held_bytes(a0) }
fn i693<'s>(a0: &'s mut fencepost_models::redis::resp::CommandDecoder) -> std::result::Result<std::option::Option<std::vec::Vec<bytes::Bytes>>, fencepost_models::redis::resp::ProtocolError> { <fencepost_models::redis::resp::CommandDecoder>::next_command(a0) }
fn i694() where fencepost_models::redis::resp::CommandDecoder: std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::resp::encode_command as _;
fn i696(a0: &[bytes::Bytes], a1: &mut std::vec::Vec<u8>) { fencepost_models::redis::resp::encode_command(a0, a1) }
use fencepost_models::redis::resp::ReplyDecoder as _;
fn i698(it: &fencepost_models::redis::resp::ReplyDecoder) { match it { fencepost_models::redis::resp::ReplyDecoder { .. } => { } } }
fn i699<'s>(a0: &'s mut fencepost_models::redis::resp::ReplyDecoder, a1: &[u8]) { <fencepost_models::redis::resp::ReplyDecoder>::feed(a0, a1) }
fn i700<'s>(a0: &'s mut fencepost_models::redis::resp::ReplyDecoder) -> std::result::Result<std::option::Option<fencepost_models::redis::resp::Reply>, fencepost_models::redis::resp::ProtocolError> { <fencepost_models::redis::resp::ReplyDecoder>::next_reply(a0) }
fn i701() where fencepost_models::redis::resp::ReplyDecoder: std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::resp::Reply as _;
fn i703(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Status { 0: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i704(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Error { 0: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i705(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Int { 0: f0 } => { let _: *const i64 = f0; } _ => {} } }
fn i706(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Bulk { 0: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i707(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Nil {  } => { } _ => {} } }
fn i708(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::NilArray {  } => { } _ => {} } }
fn i709(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Array { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::redis::resp::Reply> = f0; } _ => {} } }
fn i710(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Null {  } => { } _ => {} } }
fn i711(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Map { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::redis::resp::Reply> = f0; } _ => {} } }
fn i712(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Push { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::redis::resp::Reply> = f0; } _ => {} } }
fn i713(it: &fencepost_models::redis::resp::Reply) { match it { fencepost_models::redis::resp::Reply::Verbatim { 0: f0 } => { let _: *const bytes::Bytes = f0; } _ => {} } }
fn i714(it: &fencepost_models::redis::resp::Reply) { use fencepost_models::redis::resp::Reply as E; match it { E::Status { .. } | E::Error { .. } | E::Int { .. } | E::Bulk { .. } | E::Nil { .. } | E::NilArray { .. } | E::Array { .. } | E::Null { .. } | E::Map { .. } | E::Push { .. } | E::Verbatim { .. } => {} } }
const i715: fencepost_models::redis::resp::Reply = <fencepost_models::redis::resp::Reply>::OK;
const fn i716(a0: &'static str) -> fencepost_models::redis::resp::Reply { <fencepost_models::redis::resp::Reply>::status(a0) }
const fn i717(a0: &'static str) -> fencepost_models::redis::resp::Reply { <fencepost_models::redis::resp::Reply>::error(a0) }
fn i718<'s>(a0: &'s fencepost_models::redis::resp::Reply, a1: &mut std::vec::Vec<u8>) { <fencepost_models::redis::resp::Reply>::encode(a0, a1) }
fn i719() where fencepost_models::redis::resp::Reply: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::resp::ProtocolError as _;
fn i721(it: &fencepost_models::redis::resp::ProtocolError) { match it { fencepost_models::redis::resp::ProtocolError { 0: f0 } => { let _: *const std::string::String = f0; } } }
fn i722() where fencepost_models::redis::resp::ProtocolError: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::sentinel::EVENTS as _;
const i724: [&str; 37] = fencepost_models::redis::sentinel::EVENTS;
use fencepost_models::redis::sentinel::SentinelSettings as _;
fn i726(it: &fencepost_models::redis::sentinel::SentinelSettings) { match it { fencepost_models::redis::sentinel::SentinelSettings { master_name: f0, master: f1, quorum: f2, down_after: f3, failover_timeout: f4, parallel_syncs: f5 } => { let _: *const bytes::Bytes = f0; let _: *const fencepost_models::machine::NodeId = f1; let _: *const u32 = f2; let _: *const std::time::Duration = f3; let _: *const std::time::Duration = f4; let _: *const u32 = f5; } } }
const fn i727(a0: fencepost_models::machine::NodeId, a1: u32) -> fencepost_models::redis::sentinel::SentinelSettings { <fencepost_models::redis::sentinel::SentinelSettings>::new(a0, a1) }
fn i728() where fencepost_models::redis::sentinel::SentinelSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::sentinel::Sentinel as _;
fn i730(it: &fencepost_models::redis::sentinel::Sentinel) { match it { fencepost_models::redis::sentinel::Sentinel { .. } => { } } }
fn i731(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::sentinel::SentinelSettings) -> fencepost_models::redis::sentinel::Sentinel { <fencepost_models::redis::sentinel::Sentinel>::new(a0, a1) }
fn i732() where fencepost_models::redis::sentinel::Sentinel: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::AppendFsync as _;
fn i734(it: &fencepost_models::redis::server::AppendFsync) { match it { fencepost_models::redis::server::AppendFsync::No {  } => { } _ => {} } }
fn i735(it: &fencepost_models::redis::server::AppendFsync) { match it { fencepost_models::redis::server::AppendFsync::EverySecond {  } => { } _ => {} } }
fn i736(it: &fencepost_models::redis::server::AppendFsync) { match it { fencepost_models::redis::server::AppendFsync::Always {  } => { } _ => {} } }
fn i737(it: &fencepost_models::redis::server::AppendFsync) { use fencepost_models::redis::server::AppendFsync as E; match it { E::No { .. } | E::EverySecond { .. } | E::Always { .. } => {} } }
const i738: [(&'static str,fencepost_models::redis::server::AppendFsync,); 3] = <fencepost_models::redis::server::AppendFsync>::ALL;
const fn i739(a0: fencepost_models::redis::server::AppendFsync) -> &'static str { <fencepost_models::redis::server::AppendFsync>::as_str(a0) }
fn i740() where fencepost_models::redis::server::AppendFsync: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::EventClasses as _;
fn i742(it: &fencepost_models::redis::server::EventClasses) { match it { fencepost_models::redis::server::EventClasses { .. } => { } } }
const i743: fencepost_models::redis::server::EventClasses = <fencepost_models::redis::server::EventClasses>::NONE;
fn i744(a0: &str) -> std::option::Option<fencepost_models::redis::server::EventClasses> { <fencepost_models::redis::server::EventClasses>::parse(a0) }
fn i745(a0: fencepost_models::redis::server::EventClasses) -> std::string::String { <fencepost_models::redis::server::EventClasses>::letters(a0) }
fn i746() where fencepost_models::redis::server::EventClasses: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::MaxmemoryPolicy as _;
fn i748(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::NoEviction {  } => { } _ => {} } }
fn i749(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::AllKeysLru {  } => { } _ => {} } }
fn i750(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::AllKeysLfu {  } => { } _ => {} } }
fn i751(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::AllKeysRandom {  } => { } _ => {} } }
fn i752(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::VolatileLru {  } => { } _ => {} } }
fn i753(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::VolatileLfu {  } => { } _ => {} } }
fn i754(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::VolatileRandom {  } => { } _ => {} } }
fn i755(it: &fencepost_models::redis::server::MaxmemoryPolicy) { match it { fencepost_models::redis::server::MaxmemoryPolicy::VolatileTtl {  } => { } _ => {} } }
fn i756(it: &fencepost_models::redis::server::MaxmemoryPolicy) { use fencepost_models::redis::server::MaxmemoryPolicy as E; match it { E::NoEviction { .. } | E::AllKeysLru { .. } | E::AllKeysLfu { .. } | E::AllKeysRandom { .. } | E::VolatileLru { .. } | E::VolatileLfu { .. } | E::VolatileRandom { .. } | E::VolatileTtl { .. } => {} } }
const i757: [(&'static str,fencepost_models::redis::server::MaxmemoryPolicy,); 8] = <fencepost_models::redis::server::MaxmemoryPolicy>::ALL;
const fn i758(a0: fencepost_models::redis::server::MaxmemoryPolicy) -> &'static str { <fencepost_models::redis::server::MaxmemoryPolicy>::as_str(a0) }
fn i759() where fencepost_models::redis::server::MaxmemoryPolicy: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::Persistence as _;
fn i761(it: &fencepost_models::redis::server::Persistence) { match it { fencepost_models::redis::server::Persistence::None {  } => { } _ => {} } }
fn i762(it: &fencepost_models::redis::server::Persistence) { match it { fencepost_models::redis::server::Persistence::Aof { 0: f0 } => { let _: *const fencepost_models::redis::server::AppendFsync = f0; } _ => {} } }
fn i763(it: &fencepost_models::redis::server::Persistence) { use fencepost_models::redis::server::Persistence as E; match it { E::None { .. } | E::Aof { .. } => {} } }
const i764: [(&'static str,fencepost_models::redis::server::Persistence,); 4] = <fencepost_models::redis::server::Persistence>::ALL;
const fn i765(a0: fencepost_models::redis::server::Persistence) -> fencepost_models::redis::server::AppendFsync { <fencepost_models::redis::server::Persistence>::appendfsync(a0) }
const fn i766(a0: fencepost_models::redis::server::Persistence) -> &'static str { <fencepost_models::redis::server::Persistence>::as_str(a0) }
fn i767() where fencepost_models::redis::server::Persistence: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::RedisSettings as _;
fn i769(it: &fencepost_models::redis::server::RedisSettings) { match it { fencepost_models::redis::server::RedisSettings { hz: f0, persistence: f1, maxmemory_bytes: f2, maxmemory_policy: f3, maxmemory_samples: f4, notify_keyspace_events: f5, hash_limits: f6, timeout_s: f7, enable_debug_command: f8, has_config_file: f9, replica_of: f10, replication: f11 } => { let _: *const u32 = f0; let _: *const fencepost_models::redis::server::Persistence = f1; let _: *const u64 = f2; let _: *const fencepost_models::redis::server::MaxmemoryPolicy = f3; let _: *const u32 = f4; let _: *const fencepost_models::redis::server::EventClasses = f5; let _: *const fencepost_models::redis::keyspace::ListLimits = f6; let _: *const u32 = f7; let _: *const bool = f8; let _: *const bool = f9; let _: *const std::option::Option<fencepost_models::machine::NodeId> = f10; let _: *const fencepost_models::redis::server::ReplicationSettings = f11; } } }
fn i770() where fencepost_models::redis::server::RedisSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::ReplicationSettings as _;
fn i772(it: &fencepost_models::redis::server::ReplicationSettings) { match it { fencepost_models::redis::server::ReplicationSettings { priority: f0, min_replicas_to_write: f1, min_replicas_max_lag_s: f2, timeout_s: f3, ping_period_s: f4, backlog_bytes: f5, backlog_ttl_s: f6, sync_delay_s: f7, read_only: f8, serve_stale_data: f9 } => { let _: *const u32 = f0; let _: *const u32 = f1; let _: *const u32 = f2; let _: *const u32 = f3; let _: *const u32 = f4; let _: *const u64 = f5; let _: *const u32 = f6; let _: *const u32 = f7; let _: *const bool = f8; let _: *const bool = f9; } } }
fn i773() where fencepost_models::redis::server::ReplicationSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::server::Server as _;
fn i775(it: &fencepost_models::redis::server::Server) { match it { fencepost_models::redis::server::Server { .. } => { } } }
fn i776(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::server::RedisSettings) -> fencepost_models::redis::server::Server { <fencepost_models::redis::server::Server>::new(a0, a1) }
fn i777(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::server::RedisSettings, a2: fencepost_models::redis::cluster::ClusterSettings) -> fencepost_models::redis::server::Server { <fencepost_models::redis::server::Server>::in_cluster(a0, a1, a2) }
fn i778() where fencepost_models::redis::server::Server: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Unpin {}
use fencepost_models::redis::supervised::Supervised as _;
fn i780(it: &fencepost_models::redis::supervised::Supervised) { match it { fencepost_models::redis::supervised::Supervised { .. } => { } } }
fn i781(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::server::RedisSettings, a2: std::time::Duration) -> fencepost_models::redis::supervised::Supervised { <fencepost_models::redis::supervised::Supervised>::new(a0, a1, a2) }
fn i782() where fencepost_models::redis::supervised::Supervised: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Unpin {}
use fencepost_models::shop::buyer::BuyerSettings as _;
fn i784(it: &fencepost_models::shop::buyer::BuyerSettings) { match it { fencepost_models::shop::buyer::BuyerSettings { work: f0, browse: f1, store_timeout: f2, retries: f3, lease_check: f4, orders: f5, reenters: f6 } => { let _: *const (std::time::Duration,std::time::Duration,) = f0; let _: *const (std::time::Duration,std::time::Duration,) = f1; let _: *const std::time::Duration = f2; let _: *const u32 = f3; let _: *const fencepost_models::shop::buyer::LeaseCheck = f4; let _: *const fencepost_models::shop::Orders = f5; let _: *const bool = f6; } } }
fn i785() where fencepost_models::shop::buyer::BuyerSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::buyer::LeaseCheck as _;
fn i787(it: &fencepost_models::shop::buyer::LeaseCheck) { match it { fencepost_models::shop::buyer::LeaseCheck::None {  } => { } _ => {} } }
fn i788(it: &fencepost_models::shop::buyer::LeaseCheck) { match it { fencepost_models::shop::buyer::LeaseCheck::BeforeWrite {  } => { } _ => {} } }
fn i789(it: &fencepost_models::shop::buyer::LeaseCheck) { match it { fencepost_models::shop::buyer::LeaseCheck::Throughout {  } => { } _ => {} } }
fn i790(it: &fencepost_models::shop::buyer::LeaseCheck) { use fencepost_models::shop::buyer::LeaseCheck as E; match it { E::None { .. } | E::BeforeWrite { .. } | E::Throughout { .. } => {} } }
fn i791<'de>(_: &fencepost_models::shop::buyer::LeaseCheck) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost_models::shop::buyer::LeaseCheck>() }
fn i792() where fencepost_models::shop::buyer::LeaseCheck: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::buyer::ShopAddress as _;
fn i794(it: &fencepost_models::shop::buyer::ShopAddress) { match it { fencepost_models::shop::buyer::ShopAddress { store: f0, orders: f1 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const fencepost_models::machine::NodeId = f1; } } }
fn i795() where fencepost_models::shop::buyer::ShopAddress: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::buyer::buy_under as _;
async fn i797<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings) { fencepost_models::shop::buyer::buy_under::<L>(a0, a1, a2, a3).await }
use fencepost_models::shop::buyer::buy_conditionally as _;
async fn i799(a0: fencepost_models::process::Host, a1: fencepost_models::shop::buyer::ShopAddress, a2: fencepost_models::shop::buyer::BuyerSettings) { fencepost_models::shop::buyer::buy_conditionally(a0, a1, a2).await }
use fencepost_models::shop::ids::OrderIds as _;
fn i801(it: &fencepost_models::shop::ids::OrderIds) { match it { fencepost_models::shop::ids::OrderIds { .. } => { } } }
fn i802(a0: bool) -> fencepost_models::shop::ids::OrderIds { <fencepost_models::shop::ids::OrderIds>::new(a0) }
fn i803<'s>(a0: &'s fencepost_models::shop::ids::OrderIds, a1: u64) -> bool { <fencepost_models::shop::ids::OrderIds>::knows(a0, a1) }
fn i804<'s>(a0: &'s mut fencepost_models::shop::ids::OrderIds, a1: u64) { <fencepost_models::shop::ids::OrderIds>::remember(a0, a1) }
fn i805() where fencepost_models::shop::ids::OrderIds: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::orders::OrderStore as _;
fn i807(it: &fencepost_models::shop::orders::OrderStore) { match it { fencepost_models::shop::orders::OrderStore { .. } => { } } }
fn i808(a0: std::rc::Rc<std::cell::RefCell<fencepost_models::shop::ids::OrderIds>>) -> fencepost_models::shop::orders::OrderStore { <fencepost_models::shop::orders::OrderStore>::new(a0) }
fn i809<'s>(a0: &'s mut fencepost_models::shop::orders::OrderStore, a1: fencepost_models::machine::NodeId, a2: fencepost_models::shop::ShopRequest) -> std::option::Option<(fencepost_models::shop::ShopReply,fencepost_models::note::Note,)> { <fencepost_models::shop::orders::OrderStore>::serve(a0, a1, a2) }
fn i810() where fencepost_models::shop::orders::OrderStore: fencepost_models::machine::Machine + std::marker::Unpin {}
use fencepost_models::shop::protocol::Fencing as _;
use fencepost_models::shop::protocol::Orders as _;
use fencepost_models::shop::protocol::ShopRequest as _;
use fencepost_models::shop::protocol::ShopReply as _;
use fencepost_models::shop::store::StoreSettings as _;
fn i816(it: &fencepost_models::shop::store::StoreSettings) { match it { fencepost_models::shop::store::StoreSettings { fencing: f0, orders: f1 } => { let _: *const fencepost_models::shop::Fencing = f0; let _: *const fencepost_models::shop::Orders = f1; } } }
fn i817() where fencepost_models::shop::store::StoreSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::store::Store as _;
fn i819(it: &fencepost_models::shop::store::Store) { match it { fencepost_models::shop::store::Store { .. } => { } } }
fn i820(a0: std::rc::Rc<std::cell::RefCell<fencepost_models::shop::store::Books>>, a1: fencepost_models::shop::store::StoreSettings, a2: u32) -> fencepost_models::shop::store::Store { <fencepost_models::shop::store::Store>::new(a0, a1, a2) }
fn i821<'s>(a0: &'s mut fencepost_models::shop::store::Store, a1: fencepost_models::machine::NodeId, a2: fencepost_models::shop::ShopRequest) -> std::option::Option<(fencepost_models::shop::ShopReply,std::option::Option<fencepost_models::note::Note>,)> { <fencepost_models::shop::store::Store>::serve(a0, a1, a2) }
fn i822() where fencepost_models::shop::store::Store: fencepost_models::machine::Machine + std::marker::Unpin {}
use fencepost_models::shop::store::Books as _;
fn i824(it: &fencepost_models::shop::store::Books) { match it { fencepost_models::shop::store::Books { stock: f0, mark: f1, ids: f2 } => { let _: *const u64 = f0; let _: *const u64 = f1; let _: *const fencepost_models::shop::ids::OrderIds = f2; } } }
fn i825(a0: u64, a1: fencepost_models::shop::ids::OrderIds) -> std::rc::Rc<std::cell::RefCell<fencepost_models::shop::store::Books>> { <fencepost_models::shop::store::Books>::opened_with(a0, a1) }
fn i826() where fencepost_models::shop::store::Books: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::client::ClientSettings as _;
fn i828(it: &fencepost_models::zookeeper::client::ClientSettings) { match it { fencepost_models::zookeeper::client::ClientSettings { servers: f0, session_timeout: f1 } => { let _: *const std::vec::Vec<fencepost_models::machine::NodeId> = f0; let _: *const std::time::Duration = f1; } } }
fn i829() where fencepost_models::zookeeper::client::ClientSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::client::KeeperState as _;
fn i831(it: &fencepost_models::zookeeper::client::KeeperState) { match it { fencepost_models::zookeeper::client::KeeperState::SyncConnected {  } => { } _ => {} } }
fn i832(it: &fencepost_models::zookeeper::client::KeeperState) { match it { fencepost_models::zookeeper::client::KeeperState::Disconnected {  } => { } _ => {} } }
fn i833(it: &fencepost_models::zookeeper::client::KeeperState) { match it { fencepost_models::zookeeper::client::KeeperState::Expired {  } => { } _ => {} } }
fn i834(it: &fencepost_models::zookeeper::client::KeeperState) { use fencepost_models::zookeeper::client::KeeperState as E; match it { E::SyncConnected { .. } | E::Disconnected { .. } | E::Expired { .. } => {} } }
fn i835() where fencepost_models::zookeeper::client::KeeperState: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::client::Event as _;
fn i837(it: &fencepost_models::zookeeper::client::Event) { match it { fencepost_models::zookeeper::client::Event::State { 0: f0 } => { let _: *const fencepost_models::zookeeper::client::KeeperState = f0; } _ => {} } }
fn i838(it: &fencepost_models::zookeeper::client::Event) { match it { fencepost_models::zookeeper::client::Event::Watch { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::WatchedEvent = f0; } _ => {} } }
fn i839(it: &fencepost_models::zookeeper::client::Event) { use fencepost_models::zookeeper::client::Event as E; match it { E::State { .. } | E::Watch { .. } => {} } }
fn i840() where fencepost_models::zookeeper::client::Event: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::client::Reply as _;
fn i842(it: &fencepost_models::zookeeper::client::Reply) { match it { fencepost_models::zookeeper::client::Reply { result: f0, input: f1 } => { let _: *const std::result::Result<fencepost_models::zookeeper::protocol::Answer, fencepost_models::zookeeper::protocol::ErrorCode> = f0; let _: *const std::option::Option<fencepost_models::machine::InputId> = f1; } } }
fn i843() where fencepost_models::zookeeper::client::Reply: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::client::ZooKeeper as _;
fn i845(it: &fencepost_models::zookeeper::client::ZooKeeper) { match it { fencepost_models::zookeeper::client::ZooKeeper { .. } => { } } }
fn i846(a0: &fencepost_models::process::Host, a1: &fencepost_models::zookeeper::client::ClientSettings) -> fencepost_models::zookeeper::client::ZooKeeper { <fencepost_models::zookeeper::client::ZooKeeper>::new(a0, a1) }
fn i847<'s>(a0: &'s fencepost_models::zookeeper::client::ZooKeeper) { <fencepost_models::zookeeper::client::ZooKeeper>::give_up_session(a0) }
fn i848<'s>(a0: &'s fencepost_models::zookeeper::client::ZooKeeper) -> fencepost_models::zookeeper::protocol::SessionId { <fencepost_models::zookeeper::client::ZooKeeper>::session(a0) }
fn i849<'s>(a0: &'s fencepost_models::zookeeper::client::ZooKeeper) -> std::time::Duration { <fencepost_models::zookeeper::client::ZooKeeper>::session_timeout(a0) }
fn i850<'s>(a0: &'s fencepost_models::zookeeper::client::ZooKeeper) -> fencepost_models::zookeeper::client::KeeperState { <fencepost_models::zookeeper::client::ZooKeeper>::keeper_state(a0) }
fn i851<'s>(a0: &'s fencepost_models::zookeeper::client::ZooKeeper, a1: fencepost_models::zookeeper::protocol::Op) -> impl std::future::Future<Output = fencepost_models::zookeeper::client::Reply> + use<> { <fencepost_models::zookeeper::client::ZooKeeper>::request(a0, a1) }
fn i852<'s>(a0: &'s fencepost_models::zookeeper::client::ZooKeeper) -> fencepost_models::zookeeper::client::Events { <fencepost_models::zookeeper::client::ZooKeeper>::listen(a0) }
fn i853() where fencepost_models::zookeeper::client::ZooKeeper: std::clone::Clone + std::marker::Unpin {}
use fencepost_models::zookeeper::client::Events as _;
fn i855(it: &fencepost_models::zookeeper::client::Events) { match it { fencepost_models::zookeeper::client::Events { .. } => { } } }
fn i856<'s>(a0: &'s mut fencepost_models::zookeeper::client::Events) { <fencepost_models::zookeeper::client::Events>::forget(a0) }
fn i857<'s>(a0: &'s mut fencepost_models::zookeeper::client::Events) -> impl std::future::Future<Output = fencepost_models::zookeeper::client::Event> { <fencepost_models::zookeeper::client::Events>::wait(a0) }
fn i858() where fencepost_models::zookeeper::client::Events: std::marker::Unpin {}
use fencepost_models::zookeeper::election::PeerState as _;
fn i860(it: &fencepost_models::zookeeper::election::PeerState) { match it { fencepost_models::zookeeper::election::PeerState::Looking {  } => { } _ => {} } }
fn i861(it: &fencepost_models::zookeeper::election::PeerState) { match it { fencepost_models::zookeeper::election::PeerState::Following {  } => { } _ => {} } }
fn i862(it: &fencepost_models::zookeeper::election::PeerState) { match it { fencepost_models::zookeeper::election::PeerState::Leading {  } => { } _ => {} } }
fn i863(it: &fencepost_models::zookeeper::election::PeerState) { use fencepost_models::zookeeper::election::PeerState as E; match it { E::Looking { .. } | E::Following { .. } | E::Leading { .. } => {} } }
fn i864() where fencepost_models::zookeeper::election::PeerState: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::election::Candidate as _;
fn i866(it: &fencepost_models::zookeeper::election::Candidate) { match it { fencepost_models::zookeeper::election::Candidate { leader: f0, zxid: f1, peer_epoch: f2 } => { let _: *const fencepost_models::zookeeper::protocol::ServerId = f0; let _: *const fencepost_models::zookeeper::protocol::Zxid = f1; let _: *const u32 = f2; } } }
fn i867() where fencepost_models::zookeeper::election::Candidate: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::election::Vote as _;
fn i869(it: &fencepost_models::zookeeper::election::Vote) { match it { fencepost_models::zookeeper::election::Vote { candidate: f0, round: f1 } => { let _: *const fencepost_models::zookeeper::election::Candidate = f0; let _: *const u64 = f1; } } }
fn i870() where fencepost_models::zookeeper::election::Vote: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::election::Notification as _;
fn i872(it: &fencepost_models::zookeeper::election::Notification) { match it { fencepost_models::zookeeper::election::Notification { from: f0, state: f1, vote: f2 } => { let _: *const fencepost_models::zookeeper::protocol::ServerId = f0; let _: *const fencepost_models::zookeeper::election::PeerState = f1; let _: *const fencepost_models::zookeeper::election::Vote = f2; } } }
fn i873() where fencepost_models::zookeeper::election::Notification: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::client as _;
use fencepost_models::zookeeper::jute::door as _;
use fencepost_models::zookeeper::jute::kind as _;
use fencepost_models::zookeeper::jute::server as _;
use fencepost_models::zookeeper::jute::BadLength as _;
fn i879(it: &fencepost_models::zookeeper::jute::BadLength) { match it { fencepost_models::zookeeper::jute::BadLength { 0: f0 } => { let _: *const i32 = f0; } } }
fn i880() where fencepost_models::zookeeper::jute::BadLength: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::Frames as _;
fn i882(it: &fencepost_models::zookeeper::jute::Frames) { match it { fencepost_models::zookeeper::jute::Frames { .. } => { } } }
fn i883<'s>(a0: &'s mut fencepost_models::zookeeper::jute::Frames, a1: &[u8]) { <fencepost_models::zookeeper::jute::Frames>::feed(a0, a1) }
fn i884<'s>(a0: &'s mut fencepost_models::zookeeper::jute::Frames) -> std::result::Result<std::option::Option<bytes::Bytes>, fencepost_models::zookeeper::jute::BadLength> { <fencepost_models::zookeeper::jute::Frames>::next_frame(a0) }
fn i885() where fencepost_models::zookeeper::jute::Frames: std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::MAX_FRAME_BYTES as _;
const i887: usize = fencepost_models::zookeeper::jute::MAX_FRAME_BYTES;
use fencepost_models::zookeeper::jute::Asked as _;
fn i889(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::Op { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Op = f0; } _ => {} } }
fn i890(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::Acl { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i891(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::OfCreator { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Op = f0; } _ => {} } }
fn i892(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::Auth { scheme: f0, proof: f1 } => { let _: *const std::option::Option<bytes::Bytes> = f0; let _: *const std::option::Option<bytes::Bytes> = f1; } _ => {} } }
fn i893(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::Refused { 0: f0 } => { let _: *const i32 = f0; } _ => {} } }
fn i894(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::Unknown { 0: f0 } => { let _: *const i32 = f0; } _ => {} } }
fn i895(it: &fencepost_models::zookeeper::jute::Asked) { match it { fencepost_models::zookeeper::jute::Asked::Malformed {  } => { } _ => {} } }
fn i896(it: &fencepost_models::zookeeper::jute::Asked) { use fencepost_models::zookeeper::jute::Asked as E; match it { E::Op { .. } | E::Acl { .. } | E::OfCreator { .. } | E::Auth { .. } | E::Refused { .. } | E::Unknown { .. } | E::Malformed { .. } => {} } }
fn i897() where fencepost_models::zookeeper::jute::Asked: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::MARSHALLING_ERROR as _;
const i899: i32 = fencepost_models::zookeeper::jute::MARSHALLING_ERROR;
use fencepost_models::zookeeper::jute::UNIMPLEMENTED as _;
const i901: i32 = fencepost_models::zookeeper::jute::UNIMPLEMENTED;
use fencepost_models::zookeeper::jute::RECONFIG_DISABLED as _;
const i903: i32 = fencepost_models::zookeeper::jute::RECONFIG_DISABLED;
use fencepost_models::zookeeper::jute::INVALID_ACL as _;
const i905: i32 = fencepost_models::zookeeper::jute::INVALID_ACL;
use fencepost_models::zookeeper::jute::AUTH_FAILED as _;
const i907: i32 = fencepost_models::zookeeper::jute::AUTH_FAILED;
use fencepost_models::zookeeper::protocol::ErrorCode as _;
fn i909(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::Ok {  } => { } _ => {} } }
fn i910(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::RuntimeInconsistency {  } => { } _ => {} } }
fn i911(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::ConnectionLoss {  } => { } _ => {} } }
fn i912(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::BadArguments {  } => { } _ => {} } }
fn i913(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::NoNode {  } => { } _ => {} } }
fn i914(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::BadVersion {  } => { } _ => {} } }
fn i915(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::NoChildrenForEphemerals {  } => { } _ => {} } }
fn i916(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::NodeExists {  } => { } _ => {} } }
fn i917(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::NotEmpty {  } => { } _ => {} } }
fn i918(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::SessionExpired {  } => { } _ => {} } }
fn i919(it: &fencepost_models::zookeeper::protocol::ErrorCode) { match it { fencepost_models::zookeeper::protocol::ErrorCode::SessionMoved {  } => { } _ => {} } }
fn i920(it: &fencepost_models::zookeeper::protocol::ErrorCode) { use fencepost_models::zookeeper::protocol::ErrorCode as E; match it { E::Ok { .. } | E::RuntimeInconsistency { .. } | E::ConnectionLoss { .. } | E::BadArguments { .. } | E::NoNode { .. } | E::BadVersion { .. } | E::NoChildrenForEphemerals { .. } | E::NodeExists { .. } | E::NotEmpty { .. } | E::SessionExpired { .. } | E::SessionMoved { .. } => {} } }
const fn i921(a0: fencepost_models::zookeeper::protocol::ErrorCode) -> i32 { <fencepost_models::zookeeper::protocol::ErrorCode>::code(a0) }
fn i922(a0: i32) -> std::option::Option<fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost_models::zookeeper::protocol::ErrorCode>::from_code(a0) }
fn i923() where fencepost_models::zookeeper::protocol::ErrorCode: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::NoZxid as _;
fn i925(it: &fencepost_models::zookeeper::protocol::NoZxid) { match it { fencepost_models::zookeeper::protocol::NoZxid {  } => { } } }
fn i926() where fencepost_models::zookeeper::protocol::NoZxid: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Password as _;
fn i928(it: &fencepost_models::zookeeper::protocol::Password) { match it { fencepost_models::zookeeper::protocol::Password { 0: f0 } => { let _: *const [u8; 16] = f0; } } }
fn i929() where fencepost_models::zookeeper::protocol::Password: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Path as _;
fn i931(it: fencepost_models::zookeeper::protocol::Path) -> std::sync::Arc<str> { it }
use fencepost_models::zookeeper::protocol::ServerId as _;
fn i933(it: &fencepost_models::zookeeper::protocol::ServerId) { match it { fencepost_models::zookeeper::protocol::ServerId { 0: f0 } => { let _: *const u8 = f0; } } }
fn i934() where fencepost_models::zookeeper::protocol::ServerId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::SessionId as _;
fn i936(it: &fencepost_models::zookeeper::protocol::SessionId) { match it { fencepost_models::zookeeper::protocol::SessionId { 0: f0 } => { let _: *const u64 = f0; } } }
const i937: fencepost_models::zookeeper::protocol::SessionId = <fencepost_models::zookeeper::protocol::SessionId>::NONE;
fn i938(a0: fencepost_models::zookeeper::protocol::SessionId) -> fencepost_models::zookeeper::protocol::Password { <fencepost_models::zookeeper::protocol::SessionId>::password(a0) }
fn i939() where fencepost_models::zookeeper::protocol::SessionId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Zxid as _;
fn i941(it: &fencepost_models::zookeeper::protocol::Zxid) { match it { fencepost_models::zookeeper::protocol::Zxid { 0: f0 } => { let _: *const u64 = f0; } } }
const fn i942(a0: u32, a1: u32) -> fencepost_models::zookeeper::protocol::Zxid { <fencepost_models::zookeeper::protocol::Zxid>::new(a0, a1) }
const fn i943(a0: fencepost_models::zookeeper::protocol::Zxid) -> u32 { <fencepost_models::zookeeper::protocol::Zxid>::epoch(a0) }
const fn i944(a0: fencepost_models::zookeeper::protocol::Zxid) -> u32 { <fencepost_models::zookeeper::protocol::Zxid>::counter(a0) }
const fn i945(a0: fencepost_models::zookeeper::protocol::Zxid) -> fencepost_models::zookeeper::protocol::Zxid { <fencepost_models::zookeeper::protocol::Zxid>::next(a0) }
fn i946() where fencepost_models::zookeeper::protocol::Zxid: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::str::FromStr {}
use fencepost_models::zookeeper::protocol::Answer as _;
fn i948(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Done {  } => { } _ => {} } }
fn i949(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Created { path: f0, stat: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const std::option::Option<fencepost_models::zookeeper::protocol::Stat> = f1; } _ => {} } }
fn i950(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Stat { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Stat = f0; } _ => {} } }
fn i951(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Data { data: f0, stat: f1 } => { let _: *const bytes::Bytes = f0; let _: *const fencepost_models::zookeeper::protocol::Stat = f1; } _ => {} } }
fn i952(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Children { names: f0, stat: f1 } => { let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Path> = f0; let _: *const std::option::Option<fencepost_models::zookeeper::protocol::Stat> = f1; } _ => {} } }
fn i953(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Synced { path: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i954(it: &fencepost_models::zookeeper::protocol::Answer) { match it { fencepost_models::zookeeper::protocol::Answer::Multi { 0: f0 } => { let _: *const std::vec::Vec<std::result::Result<fencepost_models::zookeeper::protocol::Answer, fencepost_models::zookeeper::protocol::ErrorCode>> = f0; } _ => {} } }
fn i955(it: &fencepost_models::zookeeper::protocol::Answer) { use fencepost_models::zookeeper::protocol::Answer as E; match it { E::Done { .. } | E::Created { .. } | E::Stat { .. } | E::Data { .. } | E::Children { .. } | E::Synced { .. } | E::Multi { .. } => {} } }
fn i956() where fencepost_models::zookeeper::protocol::Answer: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::CreateMode as _;
fn i958(it: &fencepost_models::zookeeper::protocol::CreateMode) { match it { fencepost_models::zookeeper::protocol::CreateMode { ephemeral: f0, sequential: f1 } => { let _: *const bool = f0; let _: *const bool = f1; } } }
const i959: fencepost_models::zookeeper::protocol::CreateMode = <fencepost_models::zookeeper::protocol::CreateMode>::PERSISTENT;
const i960: fencepost_models::zookeeper::protocol::CreateMode = <fencepost_models::zookeeper::protocol::CreateMode>::EPHEMERAL;
const i961: fencepost_models::zookeeper::protocol::CreateMode = <fencepost_models::zookeeper::protocol::CreateMode>::PERSISTENT_SEQUENTIAL;
const i962: fencepost_models::zookeeper::protocol::CreateMode = <fencepost_models::zookeeper::protocol::CreateMode>::EPHEMERAL_SEQUENTIAL;
fn i963() where fencepost_models::zookeeper::protocol::CreateMode: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::EventKind as _;
fn i965(it: &fencepost_models::zookeeper::protocol::EventKind) { match it { fencepost_models::zookeeper::protocol::EventKind::NodeCreated {  } => { } _ => {} } }
fn i966(it: &fencepost_models::zookeeper::protocol::EventKind) { match it { fencepost_models::zookeeper::protocol::EventKind::NodeDeleted {  } => { } _ => {} } }
fn i967(it: &fencepost_models::zookeeper::protocol::EventKind) { match it { fencepost_models::zookeeper::protocol::EventKind::NodeDataChanged {  } => { } _ => {} } }
fn i968(it: &fencepost_models::zookeeper::protocol::EventKind) { match it { fencepost_models::zookeeper::protocol::EventKind::NodeChildrenChanged {  } => { } _ => {} } }
fn i969(it: &fencepost_models::zookeeper::protocol::EventKind) { use fencepost_models::zookeeper::protocol::EventKind as E; match it { E::NodeCreated { .. } | E::NodeDeleted { .. } | E::NodeDataChanged { .. } | E::NodeChildrenChanged { .. } => {} } }
fn i970() where fencepost_models::zookeeper::protocol::EventKind: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Op as _;
fn i972(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Create { path: f0, data: f1, mode: f2, with_stat: f3 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bytes::Bytes = f1; let _: *const fencepost_models::zookeeper::protocol::CreateMode = f2; let _: *const bool = f3; } _ => {} } }
fn i973(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Delete { path: f0, version: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const i32 = f1; } _ => {} } }
fn i974(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Exists { path: f0, watch: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bool = f1; } _ => {} } }
fn i975(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::GetData { path: f0, watch: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bool = f1; } _ => {} } }
fn i976(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::SetData { path: f0, data: f1, version: f2 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bytes::Bytes = f1; let _: *const i32 = f2; } _ => {} } }
fn i977(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::GetChildren { path: f0, watch: f1, with_stat: f2 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bool = f1; let _: *const bool = f2; } _ => {} } }
fn i978(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Check { path: f0, version: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const i32 = f1; } _ => {} } }
fn i979(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Multi { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Op> = f0; } _ => {} } }
fn i980(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Sync { path: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i981(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::Ping {  } => { } _ => {} } }
fn i982(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::SetWatches { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::SetWatches = f0; } _ => {} } }
fn i983(it: &fencepost_models::zookeeper::protocol::Op) { match it { fencepost_models::zookeeper::protocol::Op::CloseSession {  } => { } _ => {} } }
fn i984(it: &fencepost_models::zookeeper::protocol::Op) { use fencepost_models::zookeeper::protocol::Op as E; match it { E::Create { .. } | E::Delete { .. } | E::Exists { .. } | E::GetData { .. } | E::SetData { .. } | E::GetChildren { .. } | E::Check { .. } | E::Multi { .. } | E::Sync { .. } | E::Ping { .. } | E::SetWatches { .. } | E::CloseSession { .. } => {} } }
const fn i985<'s>(a0: &'s fencepost_models::zookeeper::protocol::Op) -> &'static str { <fencepost_models::zookeeper::protocol::Op>::name(a0) }
const fn i986<'s>(a0: &'s fencepost_models::zookeeper::protocol::Op) -> bool { <fencepost_models::zookeeper::protocol::Op>::is_write(a0) }
fn i987() where fencepost_models::zookeeper::protocol::Op: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::SetWatches as _;
fn i989(it: &fencepost_models::zookeeper::protocol::SetWatches) { match it { fencepost_models::zookeeper::protocol::SetWatches { relative_zxid: f0, data: f1, exist: f2, child: f3 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Path> = f1; let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Path> = f2; let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Path> = f3; } } }
fn i990() where fencepost_models::zookeeper::protocol::SetWatches: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Stat as _;
fn i992(it: &fencepost_models::zookeeper::protocol::Stat) { match it { fencepost_models::zookeeper::protocol::Stat { czxid: f0, mzxid: f1, pzxid: f2, ctime_ms: f3, mtime_ms: f4, version: f5, cversion: f6, ephemeral_owner: f7, data_length: f8, num_children: f9 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; let _: *const fencepost_models::zookeeper::protocol::Zxid = f1; let _: *const fencepost_models::zookeeper::protocol::Zxid = f2; let _: *const u64 = f3; let _: *const u64 = f4; let _: *const i32 = f5; let _: *const i32 = f6; let _: *const fencepost_models::zookeeper::protocol::SessionId = f7; let _: *const u32 = f8; let _: *const u32 = f9; } } }
fn i993() where fencepost_models::zookeeper::protocol::Stat: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::WatchedEvent as _;
fn i995(it: &fencepost_models::zookeeper::protocol::WatchedEvent) { match it { fencepost_models::zookeeper::protocol::WatchedEvent { kind: f0, path: f1 } => { let _: *const fencepost_models::zookeeper::protocol::EventKind = f0; let _: *const fencepost_models::zookeeper::protocol::Path = f1; } } }
fn i996() where fencepost_models::zookeeper::protocol::WatchedEvent: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Connect as _;
fn i998(it: &fencepost_models::zookeeper::protocol::Connect) { match it { fencepost_models::zookeeper::protocol::Connect { last_zxid_seen: f0, timeout_ms: f1, session: f2, password: f3 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; let _: *const u32 = f1; let _: *const fencepost_models::zookeeper::protocol::SessionId = f2; let _: *const fencepost_models::zookeeper::protocol::Password = f3; } } }
fn i999() where fencepost_models::zookeeper::protocol::Connect: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Connected as _;
fn i1001(it: &fencepost_models::zookeeper::protocol::Connected) { match it { fencepost_models::zookeeper::protocol::Connected { timeout_ms: f0, session: f1, password: f2 } => { let _: *const u32 = f0; let _: *const fencepost_models::zookeeper::protocol::SessionId = f1; let _: *const fencepost_models::zookeeper::protocol::Password = f2; } } }
fn i1002() where fencepost_models::zookeeper::protocol::Connected: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Forwarded as _;
fn i1004(it: &fencepost_models::zookeeper::protocol::Forwarded) { match it { fencepost_models::zookeeper::protocol::Forwarded::Op { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Op = f0; } _ => {} } }
fn i1005(it: &fencepost_models::zookeeper::protocol::Forwarded) { match it { fencepost_models::zookeeper::protocol::Forwarded::CreateSession { timeout_ms: f0 } => { let _: *const u32 = f0; } _ => {} } }
fn i1006(it: &fencepost_models::zookeeper::protocol::Forwarded) { use fencepost_models::zookeeper::protocol::Forwarded as E; match it { E::Op { .. } | E::CreateSession { .. } => {} } }
fn i1007() where fencepost_models::zookeeper::protocol::Forwarded: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Packet as _;
fn i1009(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Connect { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Connect = f0; } _ => {} } }
fn i1010(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Connected { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Connected = f0; } _ => {} } }
fn i1011(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Request { xid: f0, op: f1 } => { let _: *const i32 = f0; let _: *const fencepost_models::zookeeper::protocol::Op = f1; } _ => {} } }
fn i1012(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Reply { xid: f0, zxid: f1, result: f2 } => { let _: *const i32 = f0; let _: *const fencepost_models::zookeeper::protocol::Zxid = f1; let _: *const std::result::Result<fencepost_models::zookeeper::protocol::Answer, fencepost_models::zookeeper::protocol::ErrorCode> = f2; } _ => {} } }
fn i1013(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Event { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::WatchedEvent = f0; } _ => {} } }
fn i1014(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::ElectionHello { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::ServerId = f0; } _ => {} } }
fn i1015(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Notification { 0: f0 } => { let _: *const fencepost_models::zookeeper::election::Notification = f0; } _ => {} } }
fn i1016(it: &fencepost_models::zookeeper::protocol::Packet) { match it { fencepost_models::zookeeper::protocol::Packet::Quorum { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Quorum = f0; } _ => {} } }
fn i1017(it: &fencepost_models::zookeeper::protocol::Packet) { use fencepost_models::zookeeper::protocol::Packet as E; match it { E::Connect { .. } | E::Connected { .. } | E::Request { .. } | E::Reply { .. } | E::Event { .. } | E::ElectionHello { .. } | E::Notification { .. } | E::Quorum { .. } => {} } }
const fn i1018<'s>(a0: &'s fencepost_models::zookeeper::protocol::Packet) -> &'static str { <fencepost_models::zookeeper::protocol::Packet>::name(a0) }
fn i1019() where fencepost_models::zookeeper::protocol::Packet: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::Quorum as _;
fn i1021(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::FollowerInfo { server: f0, accepted_epoch: f1 } => { let _: *const fencepost_models::zookeeper::protocol::ServerId = f0; let _: *const u32 = f1; } _ => {} } }
fn i1022(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::LeaderInfo { epoch: f0 } => { let _: *const u32 = f0; } _ => {} } }
fn i1023(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::AckEpoch { last_zxid: f0, current_epoch: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; let _: *const std::option::Option<u32> = f1; } _ => {} } }
fn i1024(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Diff { zxid: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; } _ => {} } }
fn i1025(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Trunc { zxid: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; } _ => {} } }
fn i1026(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Snap { tree: f0 } => { let _: *const std::sync::Arc<fencepost_models::zookeeper::protocol::SnapshotTree> = f0; } _ => {} } }
fn i1027(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Proposal { 0: f0 } => { let _: *const std::sync::Arc<fencepost_models::zookeeper::txn::Proposal> = f0; } _ => {} } }
fn i1028(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Commit { zxid: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; } _ => {} } }
fn i1029(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::NewLeader { zxid: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; } _ => {} } }
fn i1030(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::UpToDate {  } => { } _ => {} } }
fn i1031(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Ack { zxid: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; } _ => {} } }
fn i1032(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Ping {  } => { } _ => {} } }
fn i1033(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Pong { touched: f0 } => { let _: *const std::vec::Vec<(fencepost_models::zookeeper::protocol::SessionId,u32,)> = f0; } _ => {} } }
fn i1034(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Revalidate { session: f0, timeout_ms: f1 } => { let _: *const fencepost_models::zookeeper::protocol::SessionId = f0; let _: *const u32 = f1; } _ => {} } }
fn i1035(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Revalidated { session: f0, is_valid: f1 } => { let _: *const fencepost_models::zookeeper::protocol::SessionId = f0; let _: *const bool = f1; } _ => {} } }
fn i1036(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Request { session: f0, cxid: f1, request: f2 } => { let _: *const fencepost_models::zookeeper::protocol::SessionId = f0; let _: *const i32 = f1; let _: *const fencepost_models::zookeeper::protocol::Forwarded = f2; } _ => {} } }
fn i1037(it: &fencepost_models::zookeeper::protocol::Quorum) { match it { fencepost_models::zookeeper::protocol::Quorum::Sync {  } => { } _ => {} } }
fn i1038(it: &fencepost_models::zookeeper::protocol::Quorum) { use fencepost_models::zookeeper::protocol::Quorum as E; match it { E::FollowerInfo { .. } | E::LeaderInfo { .. } | E::AckEpoch { .. } | E::Diff { .. } | E::Trunc { .. } | E::Snap { .. } | E::Proposal { .. } | E::Commit { .. } | E::NewLeader { .. } | E::UpToDate { .. } | E::Ack { .. } | E::Ping { .. } | E::Pong { .. } | E::Revalidate { .. } | E::Revalidated { .. } | E::Request { .. } | E::Sync { .. } => {} } }
fn i1039() where fencepost_models::zookeeper::protocol::Quorum: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::protocol::SnapshotTree as _;
fn i1041(it: &fencepost_models::zookeeper::protocol::SnapshotTree) { match it { fencepost_models::zookeeper::protocol::SnapshotTree { 0: f0 } => { let _: *const fencepost_models::zookeeper::tree::DataTree = f0; } } }
fn i1042() where fencepost_models::zookeeper::protocol::SnapshotTree: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::server::Server as _;
fn i1044(it: &fencepost_models::zookeeper::server::Server) { match it { fencepost_models::zookeeper::server::Server { .. } => { } } }
fn i1045(a0: &fencepost_models::machine::Boot, a1: fencepost_models::zookeeper::EnsembleSettings) -> fencepost_models::zookeeper::server::Server { <fencepost_models::zookeeper::server::Server>::new(a0, a1) }
fn i1046<'s>(a0: &'s fencepost_models::zookeeper::server::Server) -> std::option::Option<u32> { <fencepost_models::zookeeper::server::Server>::epoch_led(a0) }
const fn i1047<'s>(a0: &'s fencepost_models::zookeeper::server::Server) -> bool { <fencepost_models::zookeeper::server::Server>::serves(a0) }
const fn i1048<'s>(a0: &'s fencepost_models::zookeeper::server::Server) -> &'s fencepost_models::zookeeper::tree::DataTree { <fencepost_models::zookeeper::server::Server>::tree(a0) }
fn i1049() where fencepost_models::zookeeper::server::Server: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::tree::DataTree as _;
fn i1051(it: &fencepost_models::zookeeper::tree::DataTree) { match it { fencepost_models::zookeeper::tree::DataTree { .. } => { } } }
const fn i1052<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree) -> fencepost_models::zookeeper::protocol::Zxid { <fencepost_models::zookeeper::tree::DataTree>::last_zxid(a0) }
fn i1053() where fencepost_models::zookeeper::tree::DataTree: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::txn::Proposal as _;
fn i1055(it: &fencepost_models::zookeeper::txn::Proposal) { match it { fencepost_models::zookeeper::txn::Proposal { zxid: f0, session: f1, cxid: f2, time_ms: f3, txn: f4 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; let _: *const fencepost_models::zookeeper::protocol::SessionId = f1; let _: *const i32 = f2; let _: *const u64 = f3; let _: *const fencepost_models::zookeeper::txn::Txn = f4; } } }
fn i1056() where fencepost_models::zookeeper::txn::Proposal: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::txn::Txn as _;
fn i1058(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::Create { path: f0, data: f1, ephemeral: f2, parent_cversion: f3 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bytes::Bytes = f1; let _: *const bool = f2; let _: *const i32 = f3; } _ => {} } }
fn i1059(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::Delete { path: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i1060(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::SetData { path: f0, data: f1, version: f2 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const bytes::Bytes = f1; let _: *const i32 = f2; } _ => {} } }
fn i1061(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::Check { path: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i1062(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::Error { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::ErrorCode = f0; } _ => {} } }
fn i1063(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::CreateSession { timeout_ms: f0 } => { let _: *const u32 = f0; } _ => {} } }
fn i1064(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::CloseSession { paths: f0 } => { let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Path> = f0; } _ => {} } }
fn i1065(it: &fencepost_models::zookeeper::txn::Txn) { match it { fencepost_models::zookeeper::txn::Txn::Multi { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::zookeeper::txn::Txn> = f0; } _ => {} } }
fn i1066(it: &fencepost_models::zookeeper::txn::Txn) { use fencepost_models::zookeeper::txn::Txn as E; match it { E::Create { .. } | E::Delete { .. } | E::SetData { .. } | E::Check { .. } | E::Error { .. } | E::CreateSession { .. } | E::CloseSession { .. } | E::Multi { .. } => {} } }
fn i1067() where fencepost_models::zookeeper::txn::Txn: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx::SetNx as _;
fn i1069(it: &fencepost_models::locks::redis::set_nx::SetNx) { match it { fencepost_models::locks::redis::set_nx::SetNx { .. } => { } } }
fn i1070(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis::RedisLockSettings) -> fencepost_models::locks::redis::set_nx::SetNx { <fencepost_models::locks::redis::set_nx::SetNx>::new(a0, a1, a2) }
fn i1071() where fencepost_models::locks::redis::set_nx::SetNx: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_plain_del::SetNxPlainDel as _;
fn i1073(it: &fencepost_models::locks::redis::set_nx_plain_del::SetNxPlainDel) { match it { fencepost_models::locks::redis::set_nx_plain_del::SetNxPlainDel { .. } => { } } }
fn i1074(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis::RedisLockSettings) -> fencepost_models::locks::redis::set_nx_plain_del::SetNxPlainDel { <fencepost_models::locks::redis::set_nx_plain_del::SetNxPlainDel>::new(a0, a1, a2) }
fn i1075() where fencepost_models::locks::redis::set_nx_plain_del::SetNxPlainDel: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis::setnx_expire::SetnxExpire as _;
fn i1077(it: &fencepost_models::locks::redis::setnx_expire::SetnxExpire) { match it { fencepost_models::locks::redis::setnx_expire::SetnxExpire { .. } => { } } }
fn i1078(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis::RedisLockSettings) -> fencepost_models::locks::redis::setnx_expire::SetnxExpire { <fencepost_models::locks::redis::setnx_expire::SetnxExpire>::new(a0, a1, a2) }
fn i1079() where fencepost_models::locks::redis::setnx_expire::SetnxExpire: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redisson::multi::Needs as _;
fn i1081(it: &fencepost_models::locks::redisson::multi::Needs) { match it { fencepost_models::locks::redisson::multi::Needs::All {  } => { } _ => {} } }
fn i1082(it: &fencepost_models::locks::redisson::multi::Needs) { match it { fencepost_models::locks::redisson::multi::Needs::Majority {  } => { } _ => {} } }
fn i1083(it: &fencepost_models::locks::redisson::multi::Needs) { use fencepost_models::locks::redisson::multi::Needs as E; match it { E::All { .. } | E::Majority { .. } => {} } }
const i1084: [(&'static str,fencepost_models::locks::redisson::multi::Needs,); 2] = <fencepost_models::locks::redisson::multi::Needs>::ALL;
fn i1085() where fencepost_models::locks::redisson::multi::Needs: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::multi::RedissonMultiLock as _;
fn i1087(it: &fencepost_models::locks::redisson::multi::RedissonMultiLock) { match it { fencepost_models::locks::redisson::multi::RedissonMultiLock { .. } => { } } }
fn i1088(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::redisson::RedissonSettings, a3: fencepost_models::locks::redisson::multi::Needs) -> fencepost_models::locks::redisson::multi::RedissonMultiLock { <fencepost_models::locks::redisson::multi::RedissonMultiLock>::new(a0, a1, a2, a3) }
fn i1089() where fencepost_models::locks::redisson::multi::RedissonMultiLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redisson::rlock::RLock as _;
fn i1091(it: &fencepost_models::locks::redisson::rlock::RLock) { match it { fencepost_models::locks::redisson::rlock::RLock { .. } => { } } }
fn i1092(a0: &fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redisson::RedissonSettings) -> fencepost_models::locks::redisson::rlock::RLock { <fencepost_models::locks::redisson::rlock::RLock>::plain(a0, a1, a2) }
fn i1093(a0: &fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redisson::RedissonSettings) -> fencepost_models::locks::redisson::rlock::RLock { <fencepost_models::locks::redisson::rlock::RLock>::fenced(a0, a1, a2) }
fn i1094() where fencepost_models::locks::redisson::rlock::RLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::redis::client::reshard::move_slot as _;
async fn i1096(a0: fencepost_models::process::Host, a1: std::vec::Vec<fencepost_models::machine::NodeId>, a2: fencepost_models::note::Name, a3: std::time::Duration) { fencepost_models::redis::client::reshard::move_slot(a0, a1, a2, a3).await }
use fencepost_models::zookeeper::jute::client::connect as _;
fn i1098(a0: &fencepost_models::zookeeper::protocol::Connect) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::client::connect(a0) }
use fencepost_models::zookeeper::jute::client::request as _;
fn i1100(a0: i32, a1: &fencepost_models::zookeeper::protocol::Op) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::client::request(a0, a1) }
use fencepost_models::zookeeper::jute::client::read_connected as _;
fn i1102(a0: &[u8]) -> std::option::Option<fencepost_models::zookeeper::protocol::Connected> { fencepost_models::zookeeper::jute::client::read_connected(a0) }
use fencepost_models::zookeeper::jute::client::read_xid as _;
fn i1104(a0: &[u8]) -> std::option::Option<i32> { fencepost_models::zookeeper::jute::client::read_xid(a0) }
use fencepost_models::zookeeper::jute::client::read_reply as _;
fn i1106(a0: &[u8], a1: &fencepost_models::zookeeper::protocol::Op) -> std::option::Option<(fencepost_models::zookeeper::protocol::Zxid,std::result::Result<fencepost_models::zookeeper::protocol::Answer, fencepost_models::zookeeper::protocol::ErrorCode>,)> { fencepost_models::zookeeper::jute::client::read_reply(a0, a1) }
use fencepost_models::zookeeper::jute::client::read_event as _;
fn i1108(a0: &[u8]) -> std::option::Option<fencepost_models::zookeeper::protocol::WatchedEvent> { fencepost_models::zookeeper::jute::client::read_event(a0) }
use fencepost_models::zookeeper::jute::door::MOST_EXPECTED as _;
const i1110: usize = fencepost_models::zookeeper::jute::door::MOST_EXPECTED;
use fencepost_models::zookeeper::jute::door::Next as _;
fn i1112(it: &fencepost_models::zookeeper::jute::door::Next) { match it { fencepost_models::zookeeper::jute::door::Next::Nothing {  } => { } _ => {} } }
fn i1113(it: &fencepost_models::zookeeper::jute::door::Next) { match it { fencepost_models::zookeeper::jute::door::Next::Packet { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Packet = f0; } _ => {} } }
fn i1114(it: &fencepost_models::zookeeper::jute::door::Next) { match it { fencepost_models::zookeeper::jute::door::Next::HangUp {  } => { } _ => {} } }
fn i1115(it: &fencepost_models::zookeeper::jute::door::Next) { use fencepost_models::zookeeper::jute::door::Next as E; match it { E::Nothing { .. } | E::Packet { .. } | E::HangUp { .. } => {} } }
fn i1116() where fencepost_models::zookeeper::jute::door::Next: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::door::Door as _;
fn i1118(it: &fencepost_models::zookeeper::jute::door::Door) { match it { fencepost_models::zookeeper::jute::door::Door { .. } => { } } }
fn i1119<'s>(a0: &'s mut fencepost_models::zookeeper::jute::door::Door, a1: &[u8]) { <fencepost_models::zookeeper::jute::door::Door>::feed(a0, a1) }
fn i1120<'s>(a0: &'s mut fencepost_models::zookeeper::jute::door::Door, a1: &mut std::vec::Vec<u8>) -> fencepost_models::zookeeper::jute::door::Next { <fencepost_models::zookeeper::jute::door::Door>::next(a0, a1) }
fn i1121<'s>(a0: &'s mut fencepost_models::zookeeper::jute::door::Door, a1: &fencepost_models::zookeeper::protocol::Packet, a2: &mut std::vec::Vec<u8>) -> std::result::Result<(), fencepost_models::zookeeper::jute::door::NotForClients> { <fencepost_models::zookeeper::jute::door::Door>::encode(a0, a1, a2) }
fn i1122() where fencepost_models::zookeeper::jute::door::Door: std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::door::NotForClients as _;
fn i1124(it: &fencepost_models::zookeeper::jute::door::NotForClients) { match it { fencepost_models::zookeeper::jute::door::NotForClients {  } => { } } }
fn i1125() where fencepost_models::zookeeper::jute::door::NotForClients: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::jute::kind::CREATE as _;
const i1127: i32 = fencepost_models::zookeeper::jute::kind::CREATE;
use fencepost_models::zookeeper::jute::kind::DELETE as _;
const i1129: i32 = fencepost_models::zookeeper::jute::kind::DELETE;
use fencepost_models::zookeeper::jute::kind::EXISTS as _;
const i1131: i32 = fencepost_models::zookeeper::jute::kind::EXISTS;
use fencepost_models::zookeeper::jute::kind::GET_DATA as _;
const i1133: i32 = fencepost_models::zookeeper::jute::kind::GET_DATA;
use fencepost_models::zookeeper::jute::kind::SET_DATA as _;
const i1135: i32 = fencepost_models::zookeeper::jute::kind::SET_DATA;
use fencepost_models::zookeeper::jute::kind::GET_ACL as _;
const i1137: i32 = fencepost_models::zookeeper::jute::kind::GET_ACL;
use fencepost_models::zookeeper::jute::kind::GET_CHILDREN as _;
const i1139: i32 = fencepost_models::zookeeper::jute::kind::GET_CHILDREN;
use fencepost_models::zookeeper::jute::kind::SYNC as _;
const i1141: i32 = fencepost_models::zookeeper::jute::kind::SYNC;
use fencepost_models::zookeeper::jute::kind::PING as _;
const i1143: i32 = fencepost_models::zookeeper::jute::kind::PING;
use fencepost_models::zookeeper::jute::kind::GET_CHILDREN2 as _;
const i1145: i32 = fencepost_models::zookeeper::jute::kind::GET_CHILDREN2;
use fencepost_models::zookeeper::jute::kind::CHECK as _;
const i1147: i32 = fencepost_models::zookeeper::jute::kind::CHECK;
use fencepost_models::zookeeper::jute::kind::MULTI as _;
const i1149: i32 = fencepost_models::zookeeper::jute::kind::MULTI;
use fencepost_models::zookeeper::jute::kind::CREATE2 as _;
const i1151: i32 = fencepost_models::zookeeper::jute::kind::CREATE2;
use fencepost_models::zookeeper::jute::kind::CREATE_CONTAINER as _;
const i1153: i32 = fencepost_models::zookeeper::jute::kind::CREATE_CONTAINER;
use fencepost_models::zookeeper::jute::kind::AUTH as _;
const i1155: i32 = fencepost_models::zookeeper::jute::kind::AUTH;
use fencepost_models::zookeeper::jute::kind::SET_WATCHES as _;
const i1157: i32 = fencepost_models::zookeeper::jute::kind::SET_WATCHES;
use fencepost_models::zookeeper::jute::kind::SET_WATCHES2 as _;
const i1159: i32 = fencepost_models::zookeeper::jute::kind::SET_WATCHES2;
use fencepost_models::zookeeper::jute::kind::CLOSE_SESSION as _;
const i1161: i32 = fencepost_models::zookeeper::jute::kind::CLOSE_SESSION;
use fencepost_models::zookeeper::jute::kind::ERROR as _;
const i1163: i32 = fencepost_models::zookeeper::jute::kind::ERROR;
use fencepost_models::zookeeper::jute::kind::of as _;
const fn i1165(a0: &fencepost_models::zookeeper::protocol::Op) -> i32 { fencepost_models::zookeeper::jute::kind::of(a0) }
use fencepost_models::zookeeper::jute::kind::of_parts as _;
fn i1167(a0: &fencepost_models::zookeeper::protocol::Op) -> std::vec::Vec<i32> { fencepost_models::zookeeper::jute::kind::of_parts(a0) }
use fencepost_models::zookeeper::jute::server::read_connect as _;
fn i1169(a0: &[u8]) -> std::option::Option<(fencepost_models::zookeeper::protocol::Connect,bool,)> { fencepost_models::zookeeper::jute::server::read_connect(a0) }
use fencepost_models::zookeeper::jute::server::read_request as _;
fn i1171(a0: &[u8]) -> std::option::Option<(i32,fencepost_models::zookeeper::jute::Asked,)> { fencepost_models::zookeeper::jute::server::read_request(a0) }
use fencepost_models::zookeeper::jute::server::connected as _;
fn i1173(a0: &fencepost_models::zookeeper::protocol::Connected, a1: bool) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::server::connected(a0, a1) }
use fencepost_models::zookeeper::jute::server::reply as _;
fn i1175(a0: i32, a1: fencepost_models::zookeeper::protocol::Zxid, a2: &std::result::Result<fencepost_models::zookeeper::protocol::Answer, fencepost_models::zookeeper::protocol::ErrorCode>, a3: &[i32]) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::server::reply(a0, a1, a2, a3) }
use fencepost_models::zookeeper::jute::server::bare_reply as _;
fn i1177(a0: i32, a1: fencepost_models::zookeeper::protocol::Zxid, a2: i32) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::server::bare_reply(a0, a1, a2) }
use fencepost_models::zookeeper::jute::server::open_acl as _;
fn i1179(a0: i32, a1: fencepost_models::zookeeper::protocol::Zxid, a2: &fencepost_models::zookeeper::protocol::Stat) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::server::open_acl(a0, a1, a2) }
use fencepost_models::zookeeper::jute::server::event as _;
fn i1181(a0: &fencepost_models::zookeeper::protocol::WatchedEvent) -> std::vec::Vec<u8> { fencepost_models::zookeeper::jute::server::event(a0) }
use fencepost_faults::toml as _;
use fencepost_faults::Choices as _;
fn i1184<'s, This: fencepost_faults::Choices>(a0: &'s mut This, a1: u64) -> u64 { This::below(a0, a1) }
fn i1185<'s, This: fencepost_faults::Choices>(a0: &'s mut This, a1: std::ops::RangeInclusive<u64>) -> u64 { This::range(a0, a1) }
fn i1186<'s, 'a, This: fencepost_faults::Choices, T>(a0: &'s mut This, a1: &'a [T]) -> std::option::Option<&'a T> { This::pick::<T>(a0, a1) }
fn i1187<'s, This: fencepost_faults::Choices>(a0: &'s mut This, a1: u64, a2: u64) -> bool { This::ratio(a0, a1, a2) }
mod i1188 { struct Mine<X>(X); impl<X> fencepost_faults::Choices for Mine<X> where X: Sized { fn below(self: &mut Self, a1: u64) -> u64 { loop {} } } }
use fencepost_faults::Enumerator as _;
fn i1190(it: &fencepost_faults::Enumerator) { match it { fencepost_faults::Enumerator { .. } => { } } }
fn i1191<'s>(a0: &'s mut fencepost_faults::Enumerator) -> bool { <fencepost_faults::Enumerator>::advance(a0) }
fn i1192() where fencepost_faults::Enumerator: fencepost_faults::Choices + std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Recorded as _;
fn i1194(it: &fencepost_faults::Recorded) { match it { fencepost_faults::Recorded { .. } => { } } }
fn i1195(a0: std::vec::Vec<u64>) -> fencepost_faults::Recorded { <fencepost_faults::Recorded>::new(a0) }
fn i1196() where fencepost_faults::Recorded: fencepost_faults::Choices + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Recorder as _;
fn i1198<C>(it: &fencepost_faults::Recorder<C>) { match it { fencepost_faults::Recorder { .. } => { } } }
fn i1199<C: fencepost_faults::Choices>(a0: C) -> fencepost_faults::Recorder<C> { <fencepost_faults::Recorder<C>>::new(a0) }
fn i1200<C: fencepost_faults::Choices>(a0: fencepost_faults::Recorder<C>) -> std::vec::Vec<u64> { <fencepost_faults::Recorder<C>>::into_decisions(a0) }
fn i1201<C: std::clone::Clone>(_: &fencepost_faults::Recorder<C>) { fn has<C: std::clone::Clone, X: std::clone::Clone>() {} has::<C, fencepost_faults::Recorder<C>>() }
fn i1202<C: std::fmt::Debug>(_: &fencepost_faults::Recorder<C>) { fn has<C: std::fmt::Debug, X: std::fmt::Debug>() {} has::<C, fencepost_faults::Recorder<C>>() }
fn i1203<C: fencepost_faults::Choices>(_: &fencepost_faults::Recorder<C>) { fn has<C: fencepost_faults::Choices, X: fencepost_faults::Choices>() {} has::<C, fencepost_faults::Recorder<C>>() }
use fencepost_faults::show as _;
fn i1205(a0: std::time::Duration) -> std::string::String { fencepost_faults::show(a0) }
use fencepost_faults::show_signed as _;
fn i1207(a0: i64) -> std::string::String { fencepost_faults::show_signed(a0) }
use fencepost_faults::RandomFaults as _;
fn i1209(it: &fencepost_faults::RandomFaults) { match it { fencepost_faults::RandomFaults { kinds: f0, max: f1 } => { let _: *const std::vec::Vec<fencepost_faults::FaultKind> = f0; let _: *const u32 = f1; } } }
fn i1210<'s>(a0: &'s fencepost_faults::RandomFaults, a1: &mut (impl fencepost_faults::Choices), a2: &fencepost_faults::Stage) -> fencepost_faults::Plan { <fencepost_faults::RandomFaults>::draw(a0, a1, a2) }
fn i1211() where fencepost_faults::RandomFaults: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::draw_fault as _;
fn i1213(a0: &mut (impl fencepost_faults::Choices), a1: &[fencepost_faults::FaultKind], a2: &fencepost_faults::Stage) -> std::option::Option<fencepost_faults::Fault> { fencepost_faults::draw_fault(a0, a1, a2) }
use fencepost_faults::Action as _;
fn i1215(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::Pause { node: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1216(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::Crash { node: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1217(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::PowerLoss { node: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1218(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::Partition { 0: f0 } => { let _: *const fencepost_faults::Groups = f0; } _ => {} } }
fn i1219(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::OneWayPartition { 0: f0 } => { let _: *const fencepost_faults::Groups = f0; } _ => {} } }
fn i1220(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::Delay { groups: f0, by: f1 } => { let _: *const fencepost_faults::Groups = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i1221(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::HoldMessage { from: f0, to: f1, message: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::option::Option<std::string::String> = f2; } _ => {} } }
fn i1222(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::DropConnection { 0: f0 } => { let _: *const fencepost_faults::Groups = f0; } _ => {} } }
fn i1223(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::ClockJump { node: f0, by_nanos: f1 } => { let _: *const std::string::String = f0; let _: *const i64 = f1; } _ => {} } }
fn i1224(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::ClockDrift { node: f0, ppm: f1 } => { let _: *const std::string::String = f0; let _: *const i32 = f1; } _ => {} } }
fn i1225(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::SlowDisk { node: f0, by: f1 } => { let _: *const std::string::String = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i1226(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::Failover { node: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
const fn i1227<'s>(a0: &'s fencepost_faults::Action) -> fencepost_faults::FaultKind { <fencepost_faults::Action>::kind(a0) }
fn i1228<'s>(a0: &'s fencepost_faults::Action) -> std::vec::Vec<&'s str> { <fencepost_faults::Action>::nodes(a0) }
fn i1229() where fencepost_faults::Action: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Fault as _;
fn i1231(it: &fencepost_faults::Fault) { match it { fencepost_faults::Fault { start: f0, length: f1, action: f2 } => { let _: *const fencepost_faults::Start = f0; let _: *const std::option::Option<std::time::Duration> = f1; let _: *const fencepost_faults::Action = f2; } } }
const fn i1232<'s>(a0: &'s fencepost_faults::Fault) -> fencepost_faults::FaultKind { <fencepost_faults::Fault>::kind(a0) }
const fn i1233<'s>(a0: &'s fencepost_faults::Fault) -> bool { <fencepost_faults::Fault>::is_instant(a0) }
fn i1234<'s>(a0: &'s fencepost_faults::Fault) -> impl std::iter::Iterator<Item = fencepost_faults::Fault> + 's { <fencepost_faults::Fault>::simpler(a0) }
fn i1235<'s>(a0: &'s fencepost_faults::Fault) -> impl std::iter::Iterator<Item = fencepost_faults::Fault> + 's { <fencepost_faults::Fault>::longer(a0) }
fn i1236() where fencepost_faults::Fault: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::FaultKind as _;
fn i1238(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::Pause {  } => { } _ => {} } }
fn i1239(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::Crash {  } => { } _ => {} } }
fn i1240(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::PowerLoss {  } => { } _ => {} } }
fn i1241(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::Partition {  } => { } _ => {} } }
fn i1242(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::OneWayPartition {  } => { } _ => {} } }
fn i1243(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::Delay {  } => { } _ => {} } }
fn i1244(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::HoldMessage {  } => { } _ => {} } }
fn i1245(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::DropConnection {  } => { } _ => {} } }
fn i1246(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::ClockJump {  } => { } _ => {} } }
fn i1247(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::ClockDrift {  } => { } _ => {} } }
fn i1248(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::SlowDisk {  } => { } _ => {} } }
fn i1249(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::Failover {  } => { } _ => {} } }
const fn i1250(a0: fencepost_faults::FaultKind) -> bool { <fencepost_faults::FaultKind>::is_instant(a0) }
const fn i1251(a0: fencepost_faults::FaultKind) -> &'static str { <fencepost_faults::FaultKind>::as_str(a0) }
fn i1252() where fencepost_faults::FaultKind: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Groups as _;
fn i1254(it: &fencepost_faults::Groups) { match it { fencepost_faults::Groups { one: f0, other: f1 } => { let _: *const std::vec::Vec<std::string::String> = f0; let _: *const std::vec::Vec<std::string::String> = f1; } } }
fn i1255() where fencepost_faults::Groups: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Plan as _;
fn i1257(it: fencepost_faults::Plan) -> std::vec::Vec<fencepost_faults::Fault> { it }
use fencepost_faults::Start as _;
fn i1259(it: &fencepost_faults::Start) { match it { fencepost_faults::Start::At { 0: f0 } => { let _: *const std::time::Duration = f0; } _ => {} } }
fn i1260(it: &fencepost_faults::Start) { match it { fencepost_faults::Start::When { 0: f0 } => { let _: *const fencepost_faults::Trigger = f0; } _ => {} } }
fn i1261(it: &fencepost_faults::Start) { use fencepost_faults::Start as E; match it { E::At { .. } | E::When { .. } => {} } }
fn i1262() where fencepost_faults::Start: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Trigger as _;
fn i1264(it: &fencepost_faults::Trigger) { match it { fencepost_faults::Trigger { node: f0, event: f1, nth: f2, after: f3 } => { let _: *const std::option::Option<std::string::String> = f0; let _: *const std::string::String = f1; let _: *const u32 = f2; let _: *const std::time::Duration = f3; } } }
fn i1265() where fencepost_faults::Trigger: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Stage as _;
fn i1267(it: &fencepost_faults::Stage) { match it { fencepost_faults::Stage { store: f0, orders: f1, servers: f2, watchers: f3, failover_targets: f4, buyers: f5, buyer_events: f6, server_events: f7, duration: f8, ttl: f9, grain: f10 } => { let _: *const std::string::String = f0; let _: *const std::option::Option<std::string::String> = f1; let _: *const std::vec::Vec<std::string::String> = f2; let _: *const std::vec::Vec<std::string::String> = f3; let _: *const std::vec::Vec<std::string::String> = f4; let _: *const std::vec::Vec<std::string::String> = f5; let _: *const std::vec::Vec<&'static str> = f6; let _: *const std::vec::Vec<&'static str> = f7; let _: *const std::time::Duration = f8; let _: *const std::time::Duration = f9; let _: *const std::time::Duration = f10; } } }
fn i1268<'s>(a0: &'s fencepost_faults::Stage) -> std::vec::Vec<fencepost_faults::Fault> { <fencepost_faults::Stage>::menu(a0) }
fn i1269<'s>(a0: &'s fencepost_faults::Stage) -> std::vec::Vec<fencepost_faults::FaultKind> { <fencepost_faults::Stage>::kinds(a0) }
fn i1270() where fencepost_faults::Stage: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Document as _;
fn i1272<'i>(it: &fencepost_faults::toml::Document<'i>) { match it { fencepost_faults::toml::Document { .. } => { } } }
fn i1273<'i>(a0: &'i str) -> std::result::Result<fencepost_faults::toml::Document<'i>, std::vec::Vec<fencepost_faults::toml::Problem>> { <fencepost_faults::toml::Document<'i>>::parse(a0) }
fn i1274<'s, 'i>(a0: &'s fencepost_faults::toml::Document<'i>) -> fencepost_faults::toml::Table<'s> { <fencepost_faults::toml::Document<'i>>::root(a0) }
fn i1275<'i>(a0: fencepost_faults::toml::Document<'i>) -> std::vec::Vec<fencepost_faults::toml::Problem> { <fencepost_faults::toml::Document<'i>>::into_problems(a0) }
fn i1276<'i>(_: &fencepost_faults::toml::Document<'i>) { fn has<'i, X: std::marker::Send>() {} has::<fencepost_faults::toml::Document<'i>>() }
fn i1277<'i>(_: &fencepost_faults::toml::Document<'i>) { fn has<'i, X: std::marker::Unpin>() {} has::<fencepost_faults::toml::Document<'i>>() }
fn i1278<'i>(_: &fencepost_faults::toml::Document<'i>) { fn has<'i, X: std::fmt::Debug>() {} has::<fencepost_faults::toml::Document<'i>>() }
use fencepost_faults::toml::Nodes as _;
fn i1280<'n>(it: &fencepost_faults::toml::Nodes<'n>) { match it { fencepost_faults::toml::Nodes { .. } => { } } }
const fn i1281<'n>(a0: &'n [std::string::String], a1: &'n [std::string::String]) -> fencepost_faults::toml::Nodes<'n> { <fencepost_faults::toml::Nodes<'n>>::known(a0, a1) }
const fn i1282<'n>() -> fencepost_faults::toml::Nodes<'n> { <fencepost_faults::toml::Nodes<'n>>::unknown() }
fn i1283<'n>(a0: fencepost_faults::toml::Nodes<'n>, a1: &fencepost_faults::toml::Value<'_>) -> std::option::Option<std::string::String> { <fencepost_faults::toml::Nodes<'n>>::read(a0, a1) }
fn i1284<'n>(_: &fencepost_faults::toml::Nodes<'n>) { fn has<'n, X: std::marker::Send>() {} has::<fencepost_faults::toml::Nodes<'n>>() }
fn i1285<'n>(_: &fencepost_faults::toml::Nodes<'n>) { fn has<'n, X: std::marker::Sync>() {} has::<fencepost_faults::toml::Nodes<'n>>() }
fn i1286<'n>(_: &fencepost_faults::toml::Nodes<'n>) { fn has<'n, X: std::marker::Unpin>() {} has::<fencepost_faults::toml::Nodes<'n>>() }
fn i1287<'n>(_: &fencepost_faults::toml::Nodes<'n>) { fn has<'n, X: std::clone::Clone>() {} has::<fencepost_faults::toml::Nodes<'n>>() }
fn i1288<'n>(_: &fencepost_faults::toml::Nodes<'n>) { fn has<'n, X: std::marker::Copy>() {} has::<fencepost_faults::toml::Nodes<'n>>() }
fn i1289<'n>(_: &fencepost_faults::toml::Nodes<'n>) { fn has<'n, X: std::fmt::Debug>() {} has::<fencepost_faults::toml::Nodes<'n>>() }
use fencepost_faults::toml::plan_from_toml as _;
fn i1291(a0: &str) -> std::result::Result<fencepost_faults::Plan, std::vec::Vec<fencepost_faults::toml::Problem>> { fencepost_faults::toml::plan_from_toml(a0) }
use fencepost_faults::toml::read_plan as _;
fn i1293(a0: &mut fencepost_faults::toml::Table<'_>, a1: fencepost_faults::toml::Nodes<'_>) -> fencepost_faults::Plan { fencepost_faults::toml::read_plan(a0, a1) }
use fencepost_faults::toml::Problem as _;
fn i1295(it: &fencepost_faults::toml::Problem) { match it { fencepost_faults::toml::Problem { span: f0, key: f1, message: f2, label: f3, help: f4 } => { let _: *const std::ops::Range<usize> = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; let _: *const std::string::String = f3; let _: *const std::option::Option<std::string::String> = f4; } } }
fn i1296() where fencepost_faults::toml::Problem: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Problems as _;
fn i1298(it: &fencepost_faults::toml::Problems) { match it { fencepost_faults::toml::Problems { .. } => { } } }
fn i1299<'s>(a0: &'s fencepost_faults::toml::Problems, a1: fencepost_faults::toml::Problem) { <fencepost_faults::toml::Problems>::add(a0, a1) }
fn i1300(a0: fencepost_faults::toml::Problems) -> std::vec::Vec<fencepost_faults::toml::Problem> { <fencepost_faults::toml::Problems>::into_sorted(a0) }
fn i1301() where fencepost_faults::toml::Problems: std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Unpin {}
use fencepost_faults::toml::listing as _;
fn i1303<'a>(a0: impl std::iter::IntoIterator<Item = &'a str>) -> std::string::String { fencepost_faults::toml::listing(a0) }
use fencepost_faults::toml::near_miss as _;
fn i1305<'a>(a0: &str, a1: impl std::iter::IntoIterator<Item = &'a str>) -> std::option::Option<&'a str> { fencepost_faults::toml::near_miss(a0, a1) }
use fencepost_faults::toml::quoted as _;
fn i1307(a0: &str) -> std::string::String { fencepost_faults::toml::quoted(a0) }
use fencepost_faults::toml::MAX_DURATION as _;
const i1309: std::time::Duration = fencepost_faults::toml::MAX_DURATION;
use fencepost_faults::toml::QuantityError as _;
fn i1311(it: &fencepost_faults::toml::QuantityError) { match it { fencepost_faults::toml::QuantityError::Form {  } => { } _ => {} } }
fn i1312(it: &fencepost_faults::toml::QuantityError) { match it { fencepost_faults::toml::QuantityError::NoUnit {  } => { } _ => {} } }
fn i1313(it: &fencepost_faults::toml::QuantityError) { match it { fencepost_faults::toml::QuantityError::Negative {  } => { } _ => {} } }
fn i1314(it: &fencepost_faults::toml::QuantityError) { match it { fencepost_faults::toml::QuantityError::TooLarge {  } => { } _ => {} } }
fn i1315(it: &fencepost_faults::toml::QuantityError) { match it { fencepost_faults::toml::QuantityError::TooFine {  } => { } _ => {} } }
fn i1316(it: &fencepost_faults::toml::QuantityError) { use fencepost_faults::toml::QuantityError as E; match it { E::Form { .. } | E::NoUnit { .. } | E::Negative { .. } | E::TooLarge { .. } | E::TooFine { .. } => {} } }
fn i1317() where fencepost_faults::toml::QuantityError: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::parse_duration as _;
fn i1319(a0: &str) -> std::result::Result<std::time::Duration, fencepost_faults::toml::QuantityError> { fencepost_faults::toml::parse_duration(a0) }
use fencepost_faults::toml::parse_size as _;
fn i1321(a0: &str) -> std::result::Result<u64, fencepost_faults::toml::QuantityError> { fencepost_faults::toml::parse_size(a0) }
use fencepost_faults::toml::show_size as _;
fn i1323(a0: u64) -> std::string::String { fencepost_faults::toml::show_size(a0) }
use fencepost_faults::toml::Table as _;
fn i1325<'a>(it: &fencepost_faults::toml::Table<'a>) { match it { fencepost_faults::toml::Table { .. } => { } } }
fn i1326<'s, 'a>(a0: &'s fencepost_faults::toml::Table<'a>) -> bool { <fencepost_faults::toml::Table<'a>>::is_empty(a0) }
fn i1327<'s, 'a>(a0: &'s mut fencepost_faults::toml::Table<'a>, a1: &'static str) -> std::option::Option<fencepost_faults::toml::Value<'a>> { <fencepost_faults::toml::Table<'a>>::get(a0, a1) }
fn i1328<'s, 'a>(a0: &'s mut fencepost_faults::toml::Table<'a>, a1: &'static str, a2: &str) -> std::option::Option<fencepost_faults::toml::Value<'a>> { <fencepost_faults::toml::Table<'a>>::required(a0, a1, a2) }
fn i1329<'s, 'a>(a0: &'s mut fencepost_faults::toml::Table<'a>, a1: &'static str) -> std::option::Option<fencepost_faults::toml::Table<'a>> { <fencepost_faults::toml::Table<'a>>::section(a0, a1) }
fn i1330<'s, 'a>(a0: &'s fencepost_faults::toml::Table<'a>, a1: std::string::String, a2: std::string::String, a3: std::option::Option<std::string::String>) { <fencepost_faults::toml::Table<'a>>::problem(a0, a1, a2, a3) }
fn i1331<'a>(a0: fencepost_faults::toml::Table<'a>) { <fencepost_faults::toml::Table<'a>>::finish(a0) }
fn i1332<'a>(_: &fencepost_faults::toml::Table<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost_faults::toml::Table<'a>>() }
fn i1333<'a>(_: &fencepost_faults::toml::Table<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost_faults::toml::Table<'a>>() }
use fencepost_faults::toml::Value as _;
fn i1335<'a>(it: &fencepost_faults::toml::Value<'a>) { match it { fencepost_faults::toml::Value { .. } => { } } }
fn i1336<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> &'s str { <fencepost_faults::toml::Value<'a>>::key(a0) }
fn i1337<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>, a1: std::string::String, a2: impl std::convert::Into<std::string::String>, a3: std::option::Option<std::string::String>) { <fencepost_faults::toml::Value<'a>>::problem(a0, a1, a2, a3) }
fn i1338<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<&'a str> { <fencepost_faults::toml::Value<'a>>::text(a0) }
fn i1339<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<bool> { <fencepost_faults::toml::Value<'a>>::boolean(a0) }
fn i1340<'s, 'a, T>(a0: &'s fencepost_faults::toml::Value<'a>, a1: std::ops::RangeInclusive<T>) -> std::option::Option<T> where T: std::marker::Copy + std::convert::Into<i128> + std::convert::TryFrom<i128> { <fencepost_faults::toml::Value<'a>>::integer::<T>(a0, a1) }
fn i1341<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>, a1: std::ops::RangeInclusive<std::time::Duration>) -> std::option::Option<std::time::Duration> { <fencepost_faults::toml::Value<'a>>::duration(a0, a1) }
fn i1342<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>, a1: &str, a2: std::ops::RangeInclusive<std::time::Duration>) -> std::option::Option<std::time::Duration> { <fencepost_faults::toml::Value<'a>>::duration_or(a0, a1, a2) }
fn i1343<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<i64> { <fencepost_faults::toml::Value<'a>>::signed_duration(a0) }
fn i1344<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>, a1: std::ops::RangeInclusive<std::time::Duration>) -> std::option::Option<(std::time::Duration,std::time::Duration,)> { <fencepost_faults::toml::Value<'a>>::duration_range(a0, a1) }
fn i1345<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>, a1: std::ops::RangeInclusive<u64>) -> std::option::Option<u64> { <fencepost_faults::toml::Value<'a>>::size(a0, a1) }
fn i1346<'s, 'a, T: std::clone::Clone>(a0: &'s fencepost_faults::toml::Value<'a>, a1: &str, a2: &[(&str,T,)]) -> std::option::Option<T> { <fencepost_faults::toml::Value<'a>>::one_of::<T>(a0, a1, a2) }
fn i1347<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<std::vec::Vec<fencepost_faults::toml::Value<'a>>> { <fencepost_faults::toml::Value<'a>>::list(a0) }
fn i1348<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::vec::Vec<fencepost_faults::toml::Value<'a>> { <fencepost_faults::toml::Value<'a>>::list_or_one(a0) }
fn i1349<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<fencepost_faults::toml::Table<'a>> { <fencepost_faults::toml::Value<'a>>::table(a0) }
fn i1350<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<std::vec::Vec<fencepost_faults::toml::Table<'a>>> { <fencepost_faults::toml::Value<'a>>::tables(a0) }
fn i1351<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> bool { <fencepost_faults::toml::Value<'a>>::is_table(a0) }
fn i1352<'a>(_: &fencepost_faults::toml::Value<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost_faults::toml::Value<'a>>() }
fn i1353<'a>(_: &fencepost_faults::toml::Value<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost_faults::toml::Value<'a>>() }
fn i1354<'a>(_: &fencepost_faults::toml::Value<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost_faults::toml::Value<'a>>() }
use fencepost_faults::toml::duration as _;
fn i1356(a0: std::time::Duration) -> std::string::String { fencepost_faults::toml::duration(a0) }
use fencepost_faults::toml::plan_to_toml as _;
fn i1358(a0: &fencepost_faults::Plan) -> std::string::String { fencepost_faults::toml::plan_to_toml(a0) }
use fencepost_faults::toml::string as _;
fn i1360(a0: &str) -> std::string::String { fencepost_faults::toml::string(a0) }
use fencepost_faults::toml::strings as _;
fn i1362<'a>(a0: impl std::iter::IntoIterator<Item = &'a str>) -> std::string::String { fencepost_faults::toml::strings(a0) }
use fencepost::claim as _;
use fencepost::compare as _;
use fencepost::counterfactual as _;
use fencepost::determinism as _;
use fencepost::exhaust as _;
use fencepost::gallery as _;
use fencepost::hunt as _;
use fencepost::judge as _;
use fencepost::lessons as _;
use fencepost::likelihood as _;
use fencepost::own as _;
use fencepost::report as _;
use fencepost::scenario as _;
use fencepost::seeds as _;
use fencepost::serve as _;
use fencepost::shrink as _;
use fencepost::story as _;
use fencepost::world as _;
use fencepost::faults as _;
use fencepost::models as _;
use fencepost::claim::Seeds as _;
fn i1384(it: &fencepost::claim::Seeds) { match it { fencepost::claim::Seeds::Replay { 0: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i1385(it: &fencepost::claim::Seeds) { match it { fencepost::claim::Seeds::Range { 0: f0 } => { let _: *const std::ops::Range<u64> = f0; } _ => {} } }
fn i1386(a0: std::ops::Range<u64>) -> fencepost::claim::Seeds { <fencepost::claim::Seeds>::from_environment(a0) }
fn i1387<'s>(a0: &'s fencepost::claim::Seeds) -> std::option::Option<std::ops::RangeInclusive<u64>> { <fencepost::claim::Seeds>::range(a0) }
const fn i1388<'s>(a0: &'s fencepost::claim::Seeds) -> bool { <fencepost::claim::Seeds>::is_replay(a0) }
fn i1389() where fencepost::claim::Seeds: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::claim::Claims as _;
fn i1391<This: fencepost::claim::Claims>(a0: This, a1: std::ops::Range<u64>) -> fencepost::claim::Sweep { This::sweep(a0, a1) }
mod i1392 { struct Mine<X>(X); impl<X> fencepost::claim::Claims for Mine<X> where X: Sized { fn sweep(self: Self, a1: std::ops::Range<u64>) -> fencepost::claim::Sweep { loop {} } } }
use fencepost::claim::Sweep as _;
fn i1394(it: &fencepost::claim::Sweep) { match it { fencepost::claim::Sweep { .. } => { } } }
fn i1395(a0: fencepost::claim::Sweep, a1: impl std::convert::Into<fencepost::judge::ViolationKind>) -> fencepost::claim::Found { <fencepost::claim::Sweep>::must_find(a0, a1) }
fn i1396(a0: fencepost::claim::Sweep, a1: impl std::convert::Into<fencepost::judge::ViolationKind>) { <fencepost::claim::Sweep>::must_never(a0, a1) }
fn i1397(a0: fencepost::claim::Sweep, a1: &str, a2: impl std::ops::Fn(&fencepost::scenario::Outcome) -> std::result::Result<(), std::string::String> + std::marker::Sync) { <fencepost::claim::Sweep>::must_hold(a0, a1, a2) }
fn i1398() where fencepost::claim::Sweep: std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::claim::Found as _;
fn i1400(it: &fencepost::claim::Found) { match it { fencepost::claim::Found { scenario: f0, outcome: f1, .. } => { let _: *const fencepost::scenario::Scenario = f0; let _: *const fencepost::scenario::Outcome = f1; } } }
const fn i1401<'s>(a0: &'s fencepost::claim::Found) -> u64 { <fencepost::claim::Found>::seed(a0) }
fn i1402(a0: fencepost::claim::Found, a1: usize) -> fencepost::claim::Found { <fencepost::claim::Found>::shrunk_to(a0, a1) }
fn i1403<'s>(a0: &'s fencepost::claim::Found) -> std::string::String { <fencepost::claim::Found>::timeline(a0) }
fn i1404() where fencepost::claim::Found: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Sentence as _;
fn i1406(it: &fencepost::compare::Sentence) { match it { fencepost::compare::Sentence { text: f0, cells: f1 } => { let _: *const std::string::String = f0; let _: *const std::vec::Vec<fencepost::compare::CellName> = f1; } } }
fn i1407<'s>(a0: &'s fencepost::compare::Sentence) -> std::string::String { <fencepost::compare::Sentence>::rests_on(a0) }
fn i1408() where fencepost::compare::Sentence: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Cell as _;
fn i1410(it: &fencepost::compare::Cell) { match it { fencepost::compare::Cell { cell: f0, seeds: f1, violating_seeds: f2, violations_by_kind: f3, first: f4, fired: f5, failed_seeds: f6, failure: f7, replay: f8, .. } => { let _: *const fencepost::compare::CellName = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f3; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f4; let _: *const std::collections::BTreeMap<&'static str, u64> = f5; let _: *const u64 = f6; let _: *const std::option::Option<fencepost::hunt::FailedSeed> = f7; let _: *const std::option::Option<std::string::String> = f8; } } }
fn i1411<'s>(a0: &'s fencepost::compare::Cell, a1: fencepost::judge::ViolationKind) -> u64 { <fencepost::compare::Cell>::count(a0, a1) }
fn i1412<'s>(a0: &'s fencepost::compare::Cell) -> bool { <fencepost::compare::Cell>::is_telling(a0) }
fn i1413<'s>(a0: &'s fencepost::compare::Cell) -> std::string::String { <fencepost::compare::Cell>::letters(a0) }
fn i1414() where fencepost::compare::Cell: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::CellName as _;
fn i1416(it: &fencepost::compare::CellName) { match it { fencepost::compare::CellName { row: f0, column: f1 } => { let _: *const std::string::String = f0; let _: *const fencepost::compare::Column = f1; } } }
fn i1417<'s>(a0: &'s fencepost::compare::CellName) -> std::string::String { <fencepost::compare::CellName>::file(a0) }
fn i1418<'s>(a0: &'s fencepost::compare::CellName) -> std::string::String { <fencepost::compare::CellName>::write(a0) }
fn i1419<'s>(a0: &'s fencepost::compare::CellName, a1: u64) -> std::string::String { <fencepost::compare::CellName>::replay(a0, a1) }
fn i1420() where fencepost::compare::CellName: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::NoCell as _;
fn i1422(it: &fencepost::compare::NoCell) { match it { fencepost::compare::NoCell::NoColon { 0: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1423(it: &fencepost::compare::NoCell) { match it { fencepost::compare::NoCell::NoRow { name: f0, known: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i1424(it: &fencepost::compare::NoCell) { match it { fencepost::compare::NoCell::NoColumn { name: f0, known: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i1425(it: &fencepost::compare::NoCell) { match it { fencepost::compare::NoCell::Empty { cell: f0, why: f1 } => { let _: *const fencepost::compare::CellName = f0; let _: *const &'static str = f1; } _ => {} } }
fn i1426() where fencepost::compare::NoCell: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::find_row as _;
fn i1428<'r>(a0: &'r [fencepost::compare::Row], a1: &str) -> std::result::Result<&'r fencepost::compare::Row, fencepost::compare::NoCell> { fencepost::compare::find_row(a0, a1) }
use fencepost::compare::letter as _;
const fn i1430(a0: fencepost::judge::ViolationKind) -> char { fencepost::compare::letter(a0) }
use fencepost::compare::scenario_of as _;
fn i1432(a0: &[fencepost::compare::Row], a1: &str) -> std::result::Result<fencepost::scenario::Scenario, fencepost::compare::NoCell> { fencepost::compare::scenario_of(a0, a1) }
use fencepost::compare::Clients as _;
fn i1434(it: &fencepost::compare::Clients) { match it { fencepost::compare::Clients::One {  } => { } _ => {} } }
fn i1435(it: &fencepost::compare::Clients) { match it { fencepost::compare::Clients::Two {  } => { } _ => {} } }
fn i1436(it: &fencepost::compare::Clients) { match it { fencepost::compare::Clients::Eight {  } => { } _ => {} } }
fn i1437(it: &fencepost::compare::Clients) { match it { fencepost::compare::Clients::ThirtyTwo {  } => { } _ => {} } }
fn i1438(it: &fencepost::compare::Clients) { match it { fencepost::compare::Clients::OneHundredTwentyEight {  } => { } _ => {} } }
const i1439: [fencepost::compare::Clients; 5] = <fencepost::compare::Clients>::ALL;
const fn i1440(a0: fencepost::compare::Clients) -> u16 { <fencepost::compare::Clients>::count(a0) }
fn i1441() where fencepost::compare::Clients: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Column as _;
fn i1443(it: &fencepost::compare::Column) { match it { fencepost::compare::Column::Calm {  } => { } _ => {} } }
fn i1444(it: &fencepost::compare::Column) { match it { fencepost::compare::Column::Kind { 0: f0 } => { let _: *const fencepost_faults::FaultKind = f0; } _ => {} } }
fn i1445(it: &fencepost::compare::Column) { match it { fencepost::compare::Column::Mixed {  } => { } _ => {} } }
fn i1446(it: &fencepost::compare::Column) { match it { fencepost::compare::Column::Fenced {  } => { } _ => {} } }
fn i1447(it: &fencepost::compare::Column) { match it { fencepost::compare::Column::Clients { 0: f0 } => { let _: *const fencepost::compare::Clients = f0; } _ => {} } }
fn i1448(it: &fencepost::compare::Column) { match it { fencepost::compare::Column::CrashedHolder {  } => { } _ => {} } }
fn i1449() -> impl std::iter::Iterator<Item = fencepost::compare::Column> { <fencepost::compare::Column>::of_faults() }
fn i1450() -> impl std::iter::Iterator<Item = fencepost::compare::Column> { <fencepost::compare::Column>::all() }
const fn i1451(a0: fencepost::compare::Column) -> &'static str { <fencepost::compare::Column>::as_str(a0) }
const fn i1452(a0: fencepost::compare::Column) -> &'static str { <fencepost::compare::Column>::short(a0) }
fn i1453(a0: fencepost::compare::Column, a1: &fencepost::compare::Row) -> std::result::Result<fencepost::scenario::Scenario, &'static str> { <fencepost::compare::Column>::scenario(a0, a1) }
fn i1454() where fencepost::compare::Column: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::SeedsToFirst as _;
fn i1456(it: &fencepost::compare::SeedsToFirst) { match it { fencepost::compare::SeedsToFirst { cell: f0, hunts: f1, seeds_at_most: f2, found: f3, median: f4, replay: f5, .. } => { let _: *const fencepost::compare::CellName = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const std::option::Option<u64> = f4; let _: *const std::string::String = f5; } } }
fn i1457() where fencepost::compare::SeedsToFirst: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::html as _;
fn i1459(a0: &fencepost::compare::CompareReport) -> std::string::String { fencepost::compare::html(a0) }
use fencepost::compare::Crash as _;
fn i1461(it: &fencepost::compare::Crash) { match it { fencepost::compare::Crash { cell: f0, crashes: f1, freed: f2, free_p50_ms: f3, free_max_ms: f4, asks_per_1000_s: f5, .. } => { let _: *const fencepost::compare::CellName = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const std::option::Option<u64> = f3; let _: *const std::option::Option<u64> = f4; let _: *const std::option::Option<u64> = f5; } } }
fn i1462() where fencepost::compare::Crash: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Load as _;
fn i1464(it: &fencepost::compare::Load) { match it { fencepost::compare::Load { cell: f0, clients: f1, seeds: f2, simulated_ms: f3, grants: f4, orders: f5, orders_per_1000_s: f6, wait_p50_us: f7, wait_p99_us: f8, longest_wait_us: f9, messages_per_1000_grants: f10, wake_ups_per_1000_grants: f11, in_turn_permille: f12, evenness_permille: f13, .. } => { let _: *const fencepost::compare::CellName = f0; let _: *const u16 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const u64 = f4; let _: *const u64 = f5; let _: *const u64 = f6; let _: *const std::option::Option<u64> = f7; let _: *const std::option::Option<u64> = f8; let _: *const u64 = f9; let _: *const std::option::Option<u64> = f10; let _: *const std::option::Option<u64> = f11; let _: *const std::option::Option<u64> = f12; let _: *const std::option::Option<u64> = f13; } } }
fn i1465() where fencepost::compare::Load: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Quiet as _;
fn i1467(it: &fencepost::compare::Quiet) { match it { fencepost::compare::Quiet { loads: f0, crash: f1, .. } => { let _: *const std::vec::Vec<fencepost::compare::Load> = f0; let _: *const std::option::Option<fencepost::compare::Crash> = f1; } } }
fn i1468<'s>(a0: &'s fencepost::compare::Quiet, a1: fencepost::compare::Clients) -> std::option::Option<&'s fencepost::compare::Load> { <fencepost::compare::Quiet>::load(a0, a1) }
fn i1469() where fencepost::compare::Quiet: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::CompareReport as _;
fn i1471(it: &fencepost::compare::CompareReport) { match it { fencepost::compare::CompareReport { seeds: f0, lease_ms: f1, buyers: f2, rows: f3, advice: f4, .. } => { let _: *const std::ops::Range<u64> = f0; let _: *const u64 = f1; let _: *const u16 = f2; let _: *const std::vec::Vec<fencepost::compare::RowReport> = f3; let _: *const std::vec::Vec<fencepost::compare::Sentence> = f4; } } }
fn i1472<'s>(a0: &'s fencepost::compare::CompareReport, a1: &str) -> std::option::Option<&'s fencepost::compare::RowReport> { <fencepost::compare::CompareReport>::row(a0, a1) }
fn i1473<'s>(a0: &'s fencepost::compare::CompareReport) -> u64 { <fencepost::compare::CompareReport>::failed_seeds(a0) }
fn i1474() where fencepost::compare::CompareReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Gap as _;
fn i1476<T>(it: &fencepost::compare::Gap<T>) { match it { fencepost::compare::Gap { what: f0, why: f1 } => { let _: *const T = f0; let _: *const std::string::String = f1; } } }
fn i1477<T: std::clone::Clone>(_: &fencepost::compare::Gap<T>) { fn has<T: std::clone::Clone, X: std::clone::Clone>() {} has::<T, fencepost::compare::Gap<T>>() }
fn i1478<T: std::fmt::Debug>(_: &fencepost::compare::Gap<T>) { fn has<T: std::fmt::Debug, X: std::fmt::Debug>() {} has::<T, fencepost::compare::Gap<T>>() }
fn i1479<T: std::cmp::PartialEq>(_: &fencepost::compare::Gap<T>) { fn has<T: std::cmp::PartialEq, X: std::cmp::PartialEq>() {} has::<T, fencepost::compare::Gap<T>>() }
fn i1480<T: std::cmp::Eq>(_: &fencepost::compare::Gap<T>) { fn has<T: std::cmp::Eq, X: std::cmp::Eq>() {} has::<T, fencepost::compare::Gap<T>>() }
fn i1481<T>(_: &fencepost::compare::Gap<T>) where T: serde::Serialize { fn has<T, X: serde::Serialize>() where T: serde::Serialize {} has::<T, fencepost::compare::Gap<T>>() }
use fencepost::compare::RowReport as _;
fn i1483(it: &fencepost::compare::RowReport) { match it { fencepost::compare::RowReport { name: f0, title: f1, recipe: f2, backend: f3, is_lock: f4, gives_tokens: f5, unjudged: f6, cells: f7, empty: f8, quiet: f9, first: f10, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const &'static str = f2; let _: *const std::option::Option<&'static str> = f3; let _: *const bool = f4; let _: *const bool = f5; let _: *const std::vec::Vec<fencepost::compare::Gap<fencepost::judge::ViolationKind>> = f6; let _: *const std::vec::Vec<fencepost::compare::Cell> = f7; let _: *const std::vec::Vec<fencepost::compare::Gap<fencepost::compare::Column>> = f8; let _: *const fencepost::compare::Quiet = f9; let _: *const std::option::Option<fencepost::compare::SeedsToFirst> = f10; } } }
fn i1484<'s>(a0: &'s fencepost::compare::RowReport) -> bool { <fencepost::compare::RowReport>::is_on_servers(a0) }
fn i1485<'s>(a0: &'s fencepost::compare::RowReport, a1: fencepost::compare::Column) -> std::option::Option<&'s fencepost::compare::Cell> { <fencepost::compare::RowReport>::cell(a0, a1) }
fn i1486<'s>(a0: &'s fencepost::compare::RowReport, a1: fencepost::compare::Column) -> std::option::Option<&'s str> { <fencepost::compare::RowReport>::why_empty(a0, a1) }
fn i1487() where fencepost::compare::RowReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::Row as _;
fn i1489(it: &fencepost::compare::Row) { match it { fencepost::compare::Row { name: f0, title: f1, scenario: f2 } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const fencepost::scenario::Scenario = f2; } } }
fn i1490<'s>(a0: &'s fencepost::compare::Row) -> std::vec::Vec<fencepost_faults::FaultKind> { <fencepost::compare::Row>::kinds(a0) }
fn i1491() where fencepost::compare::Row: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::rows as _;
fn i1493() -> std::vec::Vec<fencepost::compare::Row> { fencepost::compare::rows() }
use fencepost::compare::TextOptions as _;
fn i1495(it: &fencepost::compare::TextOptions) { match it { fencepost::compare::TextOptions { colour: f0 } => { let _: *const bool = f0; } } }
fn i1496() where fencepost::compare::TextOptions: std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::text as _;
fn i1498(a0: &fencepost::compare::CompareReport, a1: &fencepost::compare::TextOptions) -> std::string::String { fencepost::compare::text(a0, a1) }
use fencepost::compare::DEFAULT_SEEDS as _;
const i1500: u64 = fencepost::compare::DEFAULT_SEEDS;
use fencepost::compare::Compare as _;
fn i1502(it: &fencepost::compare::Compare) { match it { fencepost::compare::Compare { .. } => { } } }
const fn i1503(a0: std::vec::Vec<fencepost::compare::Row>, a1: std::ops::Range<u64>) -> fencepost::compare::Compare { <fencepost::compare::Compare>::new(a0, a1) }
const fn i1504(a0: fencepost::compare::Compare, a1: std::num::NonZeroUsize) -> fencepost::compare::Compare { <fencepost::compare::Compare>::jobs(a0, a1) }
fn i1505<'s>(a0: &'s fencepost::compare::Compare) -> u64 { <fencepost::compare::Compare>::runs(a0) }
fn i1506<'s>(a0: &'s fencepost::compare::Compare) -> std::result::Result<fencepost::compare::CompareReport, fencepost::compare::CompareError> { <fencepost::compare::Compare>::run(a0) }
fn i1507<'s>(a0: &'s fencepost::compare::Compare, a1: impl std::ops::FnMut(&fencepost::hunt::HuntReport) -> std::ops::ControlFlow<()>) -> std::result::Result<fencepost::compare::CompareReport, fencepost::compare::CompareError> { <fencepost::compare::Compare>::watch(a0, a1) }
fn i1508() where fencepost::compare::Compare: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::compare::CompareError as _;
fn i1510(it: &fencepost::compare::CompareError) { match it { fencepost::compare::CompareError::Hunt { cell: f0, source: f1 } => { let _: *const std::string::String = f0; let _: *const fencepost::hunt::HuntError = f1; } _ => {} } }
fn i1511(it: &fencepost::compare::CompareError) { match it { fencepost::compare::CompareError::Interrupted {  } => { } _ => {} } }
fn i1512() where fencepost::compare::CompareError: std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::json as _;
fn i1514(a0: &fencepost::counterfactual::Compared, a1: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::counterfactual::json(a0, a1) }
use fencepost::counterfactual::Moment as _;
fn i1516(it: &fencepost::counterfactual::Moment) { match it { fencepost::counterfactual::Moment { at: f0, node: f1, event: f2, cause: f3, did: f4, .. } => { let _: *const fencepost::world::SimTime = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; let _: *const std::option::Option<fencepost::world::history::RecordId> = f3; let _: *const std::string::String = f4; } } }
fn i1517() where fencepost::counterfactual::Moment: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::Parting as _;
fn i1519(it: &fencepost::counterfactual::Parting) { match it { fencepost::counterfactual::Parting { event: f0, as_is: f1, changed: f2, .. } => { let _: *const fencepost::world::history::RecordId = f0; let _: *const std::option::Option<fencepost::counterfactual::Moment> = f1; let _: *const std::option::Option<fencepost::counterfactual::Moment> = f2; } } }
fn i1520(a0: &fencepost::world::history::History, a1: &fencepost::world::history::History) -> std::option::Option<fencepost::counterfactual::Parting> { <fencepost::counterfactual::Parting>::of(a0, a1) }
fn i1521() where fencepost::counterfactual::Parting: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::Change as _;
fn i1523(it: &fencepost::counterfactual::Change) { match it { fencepost::counterfactual::Change { key: f0, before: f1, after: f2, .. } => { let _: *const std::string::String = f0; let _: *const std::option::Option<std::string::String> = f1; let _: *const std::option::Option<std::string::String> = f2; } } }
fn i1524() where fencepost::counterfactual::Change: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::Setting as _;
fn i1526(it: &fencepost::counterfactual::Setting) { match it { fencepost::counterfactual::Setting { .. } => { } } }
fn i1527(a0: &str) -> std::result::Result<fencepost::counterfactual::Setting, fencepost::counterfactual::SettingError> { <fencepost::counterfactual::Setting>::left_out(a0) }
fn i1528() where fencepost::counterfactual::Setting: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::str::FromStr {}
use fencepost::counterfactual::SettingError as _;
fn i1530(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::NoValue { text: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1531(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::NoKey { text: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1532(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::BadValue { text: f0, reason: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i1533(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::Seed {  } => { } _ => {} } }
fn i1534(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::NothingBelow { key: f0, found: f1 } => { let _: *const std::string::String = f0; let _: *const &'static str = f1; } _ => {} } }
fn i1535(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::NoSuchItem { key: f0, item: f1, length: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const usize = f2; } _ => {} } }
fn i1536(it: &fencepost::counterfactual::SettingError) { match it { fencepost::counterfactual::SettingError::NotThere { key: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i1537(_: &fencepost::counterfactual::Unsettable) { fn has<X: std::convert::From<fencepost::counterfactual::SettingError>>() {} has::<fencepost::counterfactual::Unsettable>() }
fn i1538() where fencepost::counterfactual::SettingError: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::TextOptions as _;
fn i1540<'a>(it: &fencepost::counterfactual::TextOptions<'a>) { match it { fencepost::counterfactual::TextOptions { colour: f0, replay: f1 } => { let _: *const bool = f0; let _: *const std::option::Option<&'a str> = f1; } } }
fn i1541<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
fn i1542<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
fn i1543<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
fn i1544<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
fn i1545<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
fn i1546<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
fn i1547<'a>(_: &fencepost::counterfactual::TextOptions<'a>) { fn has<'a, X: std::default::Default>() {} has::<fencepost::counterfactual::TextOptions<'a>>() }
use fencepost::counterfactual::text as _;
fn i1549(a0: &fencepost::counterfactual::Compared, a1: &fencepost::counterfactual::TextOptions<'_>) -> std::string::String { fencepost::counterfactual::text(a0, a1) }
use fencepost::counterfactual::Counterfactual as _;
fn i1551(it: &fencepost::counterfactual::Counterfactual) { match it { fencepost::counterfactual::Counterfactual { .. } => { } } }
fn i1552(a0: fencepost::scenario::Scenario, a1: fencepost::scenario::Scenario, a2: u64) -> fencepost::counterfactual::Counterfactual { <fencepost::counterfactual::Counterfactual>::new(a0, a1, a2) }
fn i1553(a0: &str, a1: &str, a2: &[fencepost::counterfactual::Setting], a3: std::option::Option<u64>) -> std::result::Result<fencepost::counterfactual::Counterfactual, fencepost::counterfactual::Unsettable> { <fencepost::counterfactual::Counterfactual>::of_toml(a0, a1, a2, a3) }
const fn i1554<'s>(a0: &'s fencepost::counterfactual::Counterfactual) -> &'s fencepost::scenario::Scenario { <fencepost::counterfactual::Counterfactual>::changed(a0) }
const fn i1555<'s>(a0: &'s fencepost::counterfactual::Counterfactual) -> u64 { <fencepost::counterfactual::Counterfactual>::seed(a0) }
fn i1556(a0: fencepost::counterfactual::Counterfactual) -> std::result::Result<fencepost::counterfactual::Compared, fencepost::counterfactual::NotRun> { <fencepost::counterfactual::Counterfactual>::carry_out(a0) }
fn i1557() where fencepost::counterfactual::Counterfactual: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::Unsettable as _;
fn i1559(it: &fencepost::counterfactual::Unsettable) { match it { fencepost::counterfactual::Unsettable::Setting { 0: f0 } => { let _: *const fencepost::counterfactual::SettingError = f0; } _ => {} } }
fn i1560(it: &fencepost::counterfactual::Unsettable) { match it { fencepost::counterfactual::Unsettable::Invalid { 0: f0 } => { let _: *const fencepost::scenario::InvalidScenario = f0; } _ => {} } }
fn i1561() where fencepost::counterfactual::Unsettable: std::convert::From<fencepost::counterfactual::SettingError> + std::convert::From<fencepost::scenario::InvalidScenario> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::NotRun as _;
fn i1563(it: &fencepost::counterfactual::NotRun) { match it { fencepost::counterfactual::NotRun { changed: f0, failure: f1, .. } => { let _: *const bool = f0; let _: *const fencepost::scenario::Failure = f1; } } }
fn i1564() where fencepost::counterfactual::NotRun: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::counterfactual::Compared as _;
fn i1566(it: &fencepost::counterfactual::Compared) { match it { fencepost::counterfactual::Compared { as_is: f0, changed: f1, changes: f2, parting: f3, .. } => { let _: *const (fencepost::scenario::Scenario,fencepost::scenario::Outcome,) = f0; let _: *const (fencepost::scenario::Scenario,fencepost::scenario::Outcome,) = f1; let _: *const std::vec::Vec<fencepost::counterfactual::Change> = f2; let _: *const std::option::Option<fencepost::counterfactual::Parting> = f3; } } }
fn i1567<'s>(a0: &'s fencepost::counterfactual::Compared) -> std::collections::BTreeSet<fencepost::judge::ViolationKind> { <fencepost::counterfactual::Compared>::gone(a0) }
fn i1568<'s>(a0: &'s fencepost::counterfactual::Compared) -> std::collections::BTreeSet<fencepost::judge::ViolationKind> { <fencepost::counterfactual::Compared>::brought(a0) }
fn i1569<'s>(a0: &'s fencepost::counterfactual::Compared) -> bool { <fencepost::counterfactual::Compared>::nodes_differ(a0) }
fn i1570<'s>(a0: &'s fencepost::counterfactual::Compared) -> usize { <fencepost::counterfactual::Compared>::idle_faults(a0) }
fn i1571<'s>(a0: &'s fencepost::counterfactual::Compared) -> bool { <fencepost::counterfactual::Compared>::faults_differ(a0) }
fn i1572() where fencepost::counterfactual::Compared: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::determinism::Divergence as _;
fn i1574(it: &fencepost::determinism::Divergence) { match it { fencepost::determinism::Divergence { record: f0, at: f1, first: f2, second: f3 } => { let _: *const fencepost::world::history::RecordId = f0; let _: *const fencepost::world::SimTime = f1; let _: *const std::option::Option<std::string::String> = f2; let _: *const std::option::Option<std::string::String> = f3; } } }
fn i1575() where fencepost::determinism::Divergence: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::determinism::check as _;
fn i1577<T: std::marker::Send, E: std::marker::Send>(a0: impl std::ops::Fn() -> std::result::Result<T, E> + std::marker::Sync, a1: impl std::ops::Fn(&T) -> &fencepost::world::history::History) -> std::result::Result<T, fencepost::determinism::NotTheSame<E>> { fencepost::determinism::check::<T, E>(a0, a1) }
use fencepost::determinism::NotTheSame as _;
fn i1579<E>(it: &fencepost::determinism::NotTheSame<E>) { match it { fencepost::determinism::NotTheSame::Failed { 0: f0 } => { let _: *const E = f0; } _ => {} } }
fn i1580<E>(it: &fencepost::determinism::NotTheSame<E>) { match it { fencepost::determinism::NotTheSame::Diverged { 0: f0 } => { let _: *const std::boxed::Box<fencepost::determinism::Divergence> = f0; } _ => {} } }
fn i1581<E>(it: &fencepost::determinism::NotTheSame<E>) { use fencepost::determinism::NotTheSame as E; match it { E::Failed { .. } | E::Diverged { .. } => {} } }
fn i1582<E: std::fmt::Debug>(_: &fencepost::determinism::NotTheSame<E>) { fn has<E: std::fmt::Debug, X: std::fmt::Debug>() {} has::<E, fencepost::determinism::NotTheSame<E>>() }
fn i1583<E: std::cmp::PartialEq>(_: &fencepost::determinism::NotTheSame<E>) { fn has<E: std::cmp::PartialEq, X: std::cmp::PartialEq>() {} has::<E, fencepost::determinism::NotTheSame<E>>() }
fn i1584<E: std::cmp::Eq>(_: &fencepost::determinism::NotTheSame<E>) { fn has<E: std::cmp::Eq, X: std::cmp::Eq>() {} has::<E, fencepost::determinism::NotTheSame<E>>() }
use fencepost::determinism::compare as _;
fn i1586(a0: &fencepost::world::history::History, a1: &fencepost::world::history::History) -> std::option::Option<fencepost::determinism::Divergence> { fencepost::determinism::compare(a0, a1) }
use fencepost::exhaust::text as _;
fn i1588(a0: &fencepost::exhaust::ExhaustReport) -> std::string::String { fencepost::exhaust::text(a0) }
use fencepost::exhaust::Exhaust as _;
fn i1590(it: &fencepost::exhaust::Exhaust) { match it { fencepost::exhaust::Exhaust { .. } => { } } }
fn i1591(a0: fencepost::scenario::Scenario, a1: u32) -> std::result::Result<fencepost::exhaust::Exhaust, fencepost::scenario::Failure> { <fencepost::exhaust::Exhaust>::of(a0, a1) }
fn i1592(a0: fencepost::exhaust::Exhaust, a1: &std::collections::BTreeSet<fencepost_faults::FaultKind>) -> fencepost::exhaust::Exhaust { <fencepost::exhaust::Exhaust>::only(a0, a1) }
fn i1593(a0: fencepost::exhaust::Exhaust) -> fencepost::exhaust::Exhaust { <fencepost::exhaust::Exhaust>::at_changes(a0) }
fn i1594(a0: fencepost::exhaust::Exhaust, a1: std::num::NonZeroUsize) -> fencepost::exhaust::Exhaust { <fencepost::exhaust::Exhaust>::jobs(a0, a1) }
fn i1595(a0: fencepost::exhaust::Exhaust, a1: fencepost::hunt::Shard) -> fencepost::exhaust::Exhaust { <fencepost::exhaust::Exhaust>::shard(a0, a1) }
fn i1596(a0: fencepost::exhaust::Exhaust, a1: &str) -> fencepost::exhaust::Exhaust { <fencepost::exhaust::Exhaust>::build(a0, a1) }
fn i1597<'s>(a0: &'s fencepost::exhaust::Exhaust) -> fencepost::hunt::HuntReport { <fencepost::exhaust::Exhaust>::blank(a0) }
fn i1598(a0: fencepost::exhaust::Exhaust, a1: fencepost::hunt::HuntReport) -> std::result::Result<fencepost::exhaust::Exhaust, fencepost::hunt::AnotherHunt> { <fencepost::exhaust::Exhaust>::go_on_from(a0, a1) }
fn i1599<'s>(a0: &'s fencepost::exhaust::Exhaust) -> u64 { <fencepost::exhaust::Exhaust>::placements(a0) }
fn i1600<'s>(a0: &'s fencepost::exhaust::Exhaust, a1: u64) -> fencepost_faults::Plan { <fencepost::exhaust::Exhaust>::plan(a0, a1) }
fn i1601<'s>(a0: &'s fencepost::exhaust::Exhaust, a1: u64) -> fencepost::scenario::Scenario { <fencepost::exhaust::Exhaust>::scenario(a0, a1) }
fn i1602<'s>(a0: &'s fencepost::exhaust::Exhaust) -> std::result::Result<fencepost::exhaust::ExhaustReport, fencepost::hunt::HuntError> { <fencepost::exhaust::Exhaust>::run(a0) }
fn i1603<'s>(a0: &'s fencepost::exhaust::Exhaust, a1: impl std::ops::FnMut(&fencepost::hunt::HuntReport) -> std::ops::ControlFlow<()>) -> std::result::Result<fencepost::exhaust::ExhaustReport, fencepost::hunt::HuntError> { <fencepost::exhaust::Exhaust>::watch(a0, a1) }
fn i1604<'s>(a0: &'s fencepost::exhaust::Exhaust) -> usize { <fencepost::exhaust::Exhaust>::threads(a0) }
fn i1605() where fencepost::exhaust::Exhaust: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::exhaust::ExhaustReport as _;
fn i1607(it: &fencepost::exhaust::ExhaustReport) { match it { fencepost::exhaust::ExhaustReport { seed: f0, max_faults: f1, faults: f2, kinds: f3, moments: f4, placements: f5, counts: f6, first: f7, .. } => { let _: *const u64 = f0; let _: *const u32 = f1; let _: *const usize = f2; let _: *const std::vec::Vec<&'static str> = f3; let _: *const usize = f4; let _: *const u64 = f5; let _: *const fencepost::hunt::HuntReport = f6; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, fencepost::exhaust::FirstPlacement> = f7; } } }
fn i1608() where fencepost::exhaust::ExhaustReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::exhaust::FirstPlacement as _;
fn i1610(it: &fencepost::exhaust::FirstPlacement) { match it { fencepost::exhaust::FirstPlacement { number: f0, faults: f1, toml: f2, .. } => { let _: *const u64 = f0; let _: *const std::vec::Vec<std::string::String> = f1; let _: *const std::string::String = f2; } } }
fn i1611() where fencepost::exhaust::FirstPlacement: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::gallery::GalleryError as _;
fn i1613(it: &fencepost::gallery::GalleryError) { match it { fencepost::gallery::GalleryError::Scenario { 0: f0 } => { let _: *const fencepost::scenario::InvalidScenario = f0; } _ => {} } }
fn i1614(it: &fencepost::gallery::GalleryError) { match it { fencepost::gallery::GalleryError::Run { 0: f0 } => { let _: *const fencepost::scenario::Failure = f0; } _ => {} } }
fn i1615() where fencepost::gallery::GalleryError: std::convert::From<fencepost::scenario::Failure> + std::convert::From<fencepost::scenario::InvalidScenario> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::gallery::Told as _;
fn i1617(it: &fencepost::gallery::Told) { match it { fencepost::gallery::Told { step: f0, scenario: f1, outcome: f2, .. } => { let _: *const &'static fencepost::lessons::Step = f0; let _: *const fencepost::scenario::Scenario = f1; let _: *const fencepost::scenario::Outcome = f2; } } }
fn i1618(a0: &'static fencepost::lessons::Step) -> std::result::Result<fencepost::gallery::Told, fencepost::gallery::GalleryError> { <fencepost::gallery::Told>::of(a0) }
fn i1619() where fencepost::gallery::Told: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::gallery::file_name as _;
fn i1621(a0: &fencepost::lessons::Lesson) -> std::string::String { fencepost::gallery::file_name(a0) }
use fencepost::gallery::replay as _;
fn i1623(a0: &fencepost::lessons::Step) -> std::string::String { fencepost::gallery::replay(a0) }
use fencepost::gallery::index as _;
fn i1625() -> std::string::String { fencepost::gallery::index() }
use fencepost::gallery::lesson as _;
fn i1627(a0: &fencepost::lessons::Lesson, a1: bool) -> std::result::Result<std::string::String, fencepost::gallery::GalleryError> { fencepost::gallery::lesson(a0, a1) }
use fencepost::hunt::Difference as _;
fn i1629(it: &fencepost::hunt::Difference) { match it { fencepost::hunt::Difference { what: f0, one: f1, other: f2, .. } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; } } }
fn i1630() where fencepost::hunt::Difference: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::json as _;
fn i1632(a0: &fencepost::hunt::HuntReport, a1: std::option::Option<fencepost::hunt::Pace>, a2: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::hunt::json(a0, a1, a2) }
use fencepost::hunt::MergeError as _;
fn i1634(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::Nothing {  } => { } _ => {} } }
fn i1635(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::DifferentHunts { one: f0, other: f1, differences: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::vec::Vec<fencepost::hunt::Difference> = f2; } _ => {} } }
fn i1636(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::Unfinished { name: f0, seeds: f1, all: f2 } => { let _: *const std::string::String = f0; let _: *const u64 = f1; let _: *const u64 = f2; } _ => {} } }
fn i1637(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::Overlap { one: f0, other: f1, seeds: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::ops::Range<u64> = f2; } _ => {} } }
fn i1638(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::Missing { seeds: f0, shards: f1 } => { let _: *const std::vec::Vec<fencepost::hunt::Seeds> = f0; let _: *const std::vec::Vec<std::string::String> = f1; } _ => {} } }
fn i1639(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::NotShrunk { name: f0, kind: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i1640(it: &fencepost::hunt::MergeError) { match it { fencepost::hunt::MergeError::Untold { name: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
const fn i1641<'s>(a0: &'s fencepost::hunt::MergeError) -> &'static str { <fencepost::hunt::MergeError>::remedy(a0) }
fn i1642() where fencepost::hunt::MergeError: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Seeds as _;
fn i1644(it: &fencepost::hunt::Seeds) { match it { fencepost::hunt::Seeds { 0: f0 } => { let _: *const std::ops::Range<u64> = f0; } } }
fn i1645() where fencepost::hunt::Seeds: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::merge as _;
fn i1647(a0: std::vec::Vec<(std::string::String,fencepost::hunt::HuntReport,)>) -> std::result::Result<fencepost::hunt::HuntReport, fencepost::hunt::MergeError> { fencepost::hunt::merge(a0) }
use fencepost::hunt::UnreadableReport as _;
fn i1649(it: &fencepost::hunt::UnreadableReport) { match it { fencepost::hunt::UnreadableReport { name: f0, reason: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } } }
fn i1650() where fencepost::hunt::UnreadableReport: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::FailedSeed as _;
fn i1652(it: &fencepost::hunt::FailedSeed) { match it { fencepost::hunt::FailedSeed { seed: f0, kind: f1, message: f2, at: f3, .. } => { let _: *const u64 = f0; let _: *const fencepost::hunt::FailureKind = f1; let _: *const std::string::String = f2; let _: *const std::option::Option<std::string::String> = f3; } } }
fn i1653<'de>(_: &fencepost::hunt::FailedSeed) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::FailedSeed>() }
fn i1654() where fencepost::hunt::FailedSeed: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::FailureKind as _;
fn i1656(it: &fencepost::hunt::FailureKind) { match it { fencepost::hunt::FailureKind::Panic {  } => { } _ => {} } }
fn i1657(it: &fencepost::hunt::FailureKind) { match it { fencepost::hunt::FailureKind::Limit {  } => { } _ => {} } }
const fn i1658(a0: fencepost::hunt::FailureKind) -> &'static str { <fencepost::hunt::FailureKind>::as_str(a0) }
fn i1659<'de>(_: &fencepost::hunt::FailureKind) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::FailureKind>() }
fn i1660() where fencepost::hunt::FailureKind: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::FaultRuns as _;
fn i1662(it: &fencepost::hunt::FaultRuns) { match it { fencepost::hunt::FaultRuns { planned: f0, fired: f1, .. } => { let _: *const u64 = f0; let _: *const u64 = f1; } } }
fn i1663<'de>(_: &fencepost::hunt::FaultRuns) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::FaultRuns>() }
fn i1664() where fencepost::hunt::FaultRuns: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::HuntReport as _;
fn i1666(it: &fencepost::hunt::HuntReport) { match it { fencepost::hunt::HuntReport { scenario: f0, scenario_digest: f1, build: f2, part: f3, asked: f4, stop_at_first: f5, range: f6, seeds: f7, interrupted: f8, violating_seeds: f9, violations_by_kind: f10, first: f11, shrunk: f12, stories: f13, failed_seeds: f14, failures: f15, faults: f16, simulated: f17, messages: f18, events: f19, expected: f20, .. } => { let _: *const std::string::String = f0; let _: *const fencepost::world::Digest = f1; let _: *const std::option::Option<std::string::String> = f2; let _: *const std::option::Option<fencepost::hunt::Part> = f3; let _: *const std::ops::Range<u64> = f4; let _: *const bool = f5; let _: *const std::ops::Range<u64> = f6; let _: *const u64 = f7; let _: *const bool = f8; let _: *const u64 = f9; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f10; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f11; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, fencepost::hunt::ShrunkRun> = f12; let _: *const std::option::Option<fencepost::hunt::Stories> = f13; let _: *const u64 = f14; let _: *const std::vec::Vec<fencepost::hunt::FailedSeed> = f15; let _: *const std::collections::BTreeMap<fencepost_faults::FaultKind, fencepost::hunt::FaultRuns> = f16; let _: *const std::time::Duration = f17; let _: *const u64 = f18; let _: *const u64 = f19; let _: *const std::option::Option<std::collections::BTreeSet<fencepost::judge::ViolationKind>> = f20; } } }
fn i1667<'s>(a0: &'s fencepost::hunt::HuntReport, a1: &fencepost::hunt::HuntReport) -> std::vec::Vec<fencepost::hunt::Difference> { <fencepost::hunt::HuntReport>::differences(a0, a1) }
fn i1668<'s>(a0: &'s fencepost::hunt::HuntReport, a1: &fencepost::hunt::HuntReport) -> std::vec::Vec<fencepost::hunt::Difference> { <fencepost::hunt::HuntReport>::differences_of_part(a0, a1) }
fn i1669<'s>(a0: &'s fencepost::hunt::HuntReport) -> &'s std::ops::Range<u64> { <fencepost::hunt::HuntReport>::whole(a0) }
fn i1670(a0: &str, a1: &str) -> std::result::Result<fencepost::hunt::HuntReport, fencepost::hunt::UnreadableReport> { <fencepost::hunt::HuntReport>::from_json(a0, a1) }
const fn i1671<'s>(a0: &'s fencepost::hunt::HuntReport) -> bool { <fencepost::hunt::HuntReport>::is_complete(a0) }
const fn i1672<'s>(a0: &'s fencepost::hunt::HuntReport) -> bool { <fencepost::hunt::HuntReport>::has_findings(a0) }
fn i1673<'s>(a0: &'s fencepost::hunt::HuntReport) -> bool { <fencepost::hunt::HuntReport>::is_as_expected(a0) }
fn i1674<'s>(a0: &'s mut fencepost::hunt::HuntReport, a1: &fencepost::scenario::Scenario) -> std::result::Result<(), fencepost::scenario::Failure> { <fencepost::hunt::HuntReport>::shrink(a0, a1) }
fn i1675<'s>(a0: &'s mut fencepost::hunt::HuntReport, a1: &fencepost::scenario::Scenario, a2: std::num::NonZeroUsize, a3: impl std::ops::Fn() -> std::ops::ControlFlow<()> + std::marker::Sync) -> std::result::Result<(), fencepost::hunt::HuntError> { <fencepost::hunt::HuntReport>::tell_stories(a0, a1, a2, a3) }
fn i1676() where fencepost::hunt::HuntReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::MAX_FAILURES as _;
const i1678: usize = fencepost::hunt::MAX_FAILURES;
use fencepost::hunt::Pace as _;
fn i1680(it: &fencepost::hunt::Pace) { match it { fencepost::hunt::Pace { elapsed: f0, jobs: f1, seeds_before: f2, simulated_before: f3 } => { let _: *const std::time::Duration = f0; let _: *const usize = f1; let _: *const u64 = f2; let _: *const std::time::Duration = f3; } } }
fn i1681(a0: fencepost::hunt::Pace, a1: &fencepost::hunt::HuntReport) -> f64 { <fencepost::hunt::Pace>::runs_per_second(a0, a1) }
fn i1682(a0: fencepost::hunt::Pace, a1: &fencepost::hunt::HuntReport) -> f64 { <fencepost::hunt::Pace>::simulated_seconds_per_second(a0, a1) }
fn i1683() where fencepost::hunt::Pace: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Part as _;
fn i1685(it: &fencepost::hunt::Part) { match it { fencepost::hunt::Part { shard: f0, of: f1 } => { let _: *const fencepost::hunt::Shard = f0; let _: *const std::ops::Range<u64> = f1; } } }
fn i1686() where fencepost::hunt::Part: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Shard as _;
fn i1688(it: &fencepost::hunt::Shard) { match it { fencepost::hunt::Shard { .. } => { } } }
fn i1689(a0: u32, a1: u32) -> std::option::Option<fencepost::hunt::Shard> { <fencepost::hunt::Shard>::new(a0, a1) }
fn i1690(a0: &str) -> std::option::Option<fencepost::hunt::Shard> { <fencepost::hunt::Shard>::parse(a0) }
const fn i1691(a0: fencepost::hunt::Shard) -> u32 { <fencepost::hunt::Shard>::number(a0) }
const fn i1692(a0: fencepost::hunt::Shard) -> u32 { <fencepost::hunt::Shard>::of(a0) }
fn i1693(a0: fencepost::hunt::Shard, a1: &std::ops::Range<u64>) -> std::ops::Range<u64> { <fencepost::hunt::Shard>::seeds(a0, a1) }
fn i1694() where fencepost::hunt::Shard: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::ShrunkRun as _;
fn i1696(it: &fencepost::hunt::ShrunkRun) { match it { fencepost::hunt::ShrunkRun { seed: f0, faults_before: f1, faults: f2, runs: f3, toml: f4, .. } => { let _: *const u64 = f0; let _: *const usize = f1; let _: *const std::vec::Vec<std::string::String> = f2; let _: *const u32 = f3; let _: *const std::string::String = f4; } } }
fn i1697<'de>(_: &fencepost::hunt::ShrunkRun) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::ShrunkRun>() }
fn i1698() where fencepost::hunt::ShrunkRun: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Stories as _;
fn i1700(it: &fencepost::hunt::Stories) { match it { fencepost::hunt::Stories { sample: f0, seeds: f1, .. } => { let _: *const u32 = f0; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, std::vec::Vec<fencepost::hunt::StorySeed>> = f1; } } }
fn i1701<'s>(a0: &'s fencepost::hunt::Stories) -> usize { <fencepost::hunt::Stories>::untold(a0) }
fn i1702<'s>(a0: &'s fencepost::hunt::Stories, a1: fencepost::judge::ViolationKind) -> u64 { <fencepost::hunt::Stories>::told(a0, a1) }
fn i1703<'s>(a0: &'s fencepost::hunt::Stories, a1: fencepost::judge::ViolationKind) -> std::vec::Vec<fencepost::hunt::StoryCount<'s>> { <fencepost::hunt::Stories>::of(a0, a1) }
fn i1704() where fencepost::hunt::Stories: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Story as _;
fn i1706(it: &fencepost::hunt::Story) { match it { fencepost::hunt::Story { faults: f0, ending: f1, .. } => { let _: *const std::vec::Vec<std::string::String> = f0; let _: *const std::option::Option<fencepost::story::Ending> = f1; } } }
fn i1707<'s>(a0: &'s fencepost::hunt::Story) -> std::string::String { <fencepost::hunt::Story>::in_words(a0) }
fn i1708<'de>(_: &fencepost::hunt::Story) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::Story>() }
fn i1709() where fencepost::hunt::Story: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::convert::From<&'static fencepost::story::Mechanism> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::StoryCount as _;
fn i1711<'a>(it: &fencepost::hunt::StoryCount<'a>) { match it { fencepost::hunt::StoryCount { story: f0, seeds: f1, first: f2, .. } => { let _: *const &'a fencepost::hunt::Story = f0; let _: *const u64 = f1; let _: *const u64 = f2; } } }
fn i1712<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::hunt::StoryCount<'a>>() }
fn i1713<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::hunt::StoryCount<'a>>() }
fn i1714<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::hunt::StoryCount<'a>>() }
fn i1715<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::hunt::StoryCount<'a>>() }
fn i1716<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::hunt::StoryCount<'a>>() }
fn i1717<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::cmp::PartialEq>() {} has::<fencepost::hunt::StoryCount<'a>>() }
fn i1718<'a>(_: &fencepost::hunt::StoryCount<'a>) { fn has<'a, X: std::cmp::Eq>() {} has::<fencepost::hunt::StoryCount<'a>>() }
use fencepost::hunt::StorySeed as _;
fn i1720(it: &fencepost::hunt::StorySeed) { match it { fencepost::hunt::StorySeed { seed: f0, story: f1, .. } => { let _: *const u64 = f0; let _: *const std::option::Option<fencepost::hunt::Story> = f1; } } }
fn i1721<'de>(_: &fencepost::hunt::StorySeed) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::StorySeed>() }
fn i1722() where fencepost::hunt::StorySeed: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::TextOptions as _;
fn i1724<'a>(it: &fencepost::hunt::TextOptions<'a>) { match it { fencepost::hunt::TextOptions { colour: f0, replay: f1, pace: f2 } => { let _: *const bool = f0; let _: *const std::option::Option<&'a str> = f1; let _: *const std::option::Option<fencepost::hunt::Pace> = f2; } } }
fn i1725<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::hunt::TextOptions<'a>>() }
fn i1726<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::hunt::TextOptions<'a>>() }
fn i1727<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::hunt::TextOptions<'a>>() }
fn i1728<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::hunt::TextOptions<'a>>() }
fn i1729<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost::hunt::TextOptions<'a>>() }
fn i1730<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::hunt::TextOptions<'a>>() }
fn i1731<'a>(_: &fencepost::hunt::TextOptions<'a>) { fn has<'a, X: std::default::Default>() {} has::<fencepost::hunt::TextOptions<'a>>() }
use fencepost::hunt::text as _;
fn i1733(a0: &fencepost::hunt::HuntReport, a1: &fencepost::hunt::TextOptions<'_>) -> std::string::String { fencepost::hunt::text(a0, a1) }
use fencepost::hunt::Interval as _;
fn i1735(it: &fencepost::hunt::Interval) { match it { fencepost::hunt::Interval { rate: f0, low: f1, high: f2, .. } => { let _: *const f64 = f0; let _: *const f64 = f1; let _: *const f64 = f2; } } }
fn i1736<'s>(a0: &'s fencepost::hunt::Interval) -> [std::string::String; 3] { <fencepost::hunt::Interval>::percents(a0) }
fn i1737() where fencepost::hunt::Interval: std::clone::Clone + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::wilson as _;
fn i1739(a0: u64, a1: u64) -> fencepost::hunt::Interval { fencepost::hunt::wilson(a0, a1) }
use fencepost::hunt::Hunt as _;
fn i1741(it: &fencepost::hunt::Hunt) { match it { fencepost::hunt::Hunt { .. } => { } } }
const fn i1742(a0: fencepost::scenario::Scenario, a1: std::ops::Range<u64>) -> fencepost::hunt::Hunt { <fencepost::hunt::Hunt>::new(a0, a1) }
const fn i1743(a0: fencepost::hunt::Hunt, a1: fencepost::hunt::Shard) -> fencepost::hunt::Hunt { <fencepost::hunt::Hunt>::shard(a0, a1) }
fn i1744(a0: fencepost::hunt::Hunt, a1: std::string::String) -> fencepost::hunt::Hunt { <fencepost::hunt::Hunt>::build(a0, a1) }
fn i1745(a0: fencepost::hunt::Hunt, a1: fencepost::hunt::HuntReport) -> std::result::Result<fencepost::hunt::Hunt, fencepost::hunt::AnotherHunt> { <fencepost::hunt::Hunt>::go_on_from(a0, a1) }
const fn i1746(a0: fencepost::hunt::Hunt, a1: std::num::NonZeroUsize) -> fencepost::hunt::Hunt { <fencepost::hunt::Hunt>::jobs(a0, a1) }
const fn i1747(a0: fencepost::hunt::Hunt) -> fencepost::hunt::Hunt { <fencepost::hunt::Hunt>::stop_at_first(a0) }
const fn i1748(a0: fencepost::hunt::Hunt, a1: u32) -> fencepost::hunt::Hunt { <fencepost::hunt::Hunt>::stories(a0, a1) }
fn i1749<'s>(a0: &'s fencepost::hunt::Hunt) -> usize { <fencepost::hunt::Hunt>::threads(a0) }
fn i1750<'s>(a0: &'s fencepost::hunt::Hunt) -> std::result::Result<fencepost::hunt::HuntReport, fencepost::hunt::HuntError> { <fencepost::hunt::Hunt>::run(a0) }
fn i1751<'s>(a0: &'s fencepost::hunt::Hunt, a1: impl std::ops::FnMut(&fencepost::hunt::HuntReport) -> std::ops::ControlFlow<()>) -> std::result::Result<fencepost::hunt::HuntReport, fencepost::hunt::HuntError> { <fencepost::hunt::Hunt>::watch(a0, a1) }
fn i1752<'s>(a0: &'s fencepost::hunt::Hunt) -> fencepost::hunt::HuntReport { <fencepost::hunt::Hunt>::blank(a0) }
fn i1753() where fencepost::hunt::Hunt: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::AnotherHunt as _;
fn i1755(it: &fencepost::hunt::AnotherHunt) { match it { fencepost::hunt::AnotherHunt { differences: f0, .. } => { let _: *const std::vec::Vec<fencepost::hunt::Difference> = f0; } } }
fn i1756() where fencepost::hunt::AnotherHunt: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::HuntError as _;
fn i1758(it: &fencepost::hunt::HuntError) { match it { fencepost::hunt::HuntError::Scenario { 0: f0 } => { let _: *const fencepost::scenario::Failure = f0; } _ => {} } }
fn i1759(it: &fencepost::hunt::HuntError) { match it { fencepost::hunt::HuntError::Threads { 0: f0 } => { let _: *const fencepost::hunt::NoThreads = f0; } _ => {} } }
fn i1760() where fencepost::hunt::HuntError: std::convert::From<fencepost::hunt::NoThreads> + std::convert::From<fencepost::scenario::Failure> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::NoThreads as _;
fn i1762(it: &fencepost::hunt::NoThreads) { match it { fencepost::hunt::NoThreads { jobs: f0, source: f1, .. } => { let _: *const usize = f0; let _: *const std::io::Error = f1; } } }
fn i1763(_: &fencepost::hunt::HuntError) { fn has<X: std::convert::From<fencepost::hunt::NoThreads>>() {} has::<fencepost::hunt::HuntError>() }
fn i1764(_: &fencepost::likelihood::LikelihoodError) { fn has<X: std::convert::From<fencepost::hunt::NoThreads>>() {} has::<fencepost::likelihood::LikelihoodError>() }
fn i1765() where fencepost::hunt::NoThreads: std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Books as _;
fn i1767(it: &fencepost::judge::Books) { match it { fencepost::judge::Books { initial: f0, remaining: f1, sold: f2, doubled: f3, fenced_off: f4, .. } => { let _: *const u64 = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const u64 = f4; } } }
fn i1768(a0: &fencepost::world::history::History) -> fencepost::judge::Books { <fencepost::judge::Books>::of(a0) }
const fn i1769<'s>(a0: &'s fencepost::judge::Books) -> i128 { <fencepost::judge::Books>::surplus(a0) }
const fn i1770<'s>(a0: &'s fencepost::judge::Books) -> u64 { <fencepost::judge::Books>::oversold(a0) }
const fn i1771<'s>(a0: &'s fencepost::judge::Books) -> u64 { <fencepost::judge::Books>::missing(a0) }
fn i1772() where fencepost::judge::Books: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Hold as _;
fn i1774(it: &fencepost::judge::Hold) { match it { fencepost::judge::Hold { node: f0, thread: f1, lock: f2, number: f3, token: f4, reentered: f5, granted: f6, begin: f7, from: f8, end: f9, until: f10, ended_by: f11, .. } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u32 = f1; let _: *const fencepost_models::note::Name = f2; let _: *const u32 = f3; let _: *const std::option::Option<u64> = f4; let _: *const bool = f5; let _: *const fencepost::world::history::RecordId = f6; let _: *const fencepost::world::history::RecordId = f7; let _: *const fencepost::world::SimTime = f8; let _: *const fencepost::world::history::RecordId = f9; let _: *const fencepost::world::SimTime = f10; let _: *const fencepost::judge::HoldEnd = f11; } } }
const fn i1775<'s>(a0: &'s fencepost::judge::Hold) -> (fencepost_models::machine::NodeId,u32,) { <fencepost::judge::Hold>::holder(a0) }
fn i1776<'s>(a0: &'s fencepost::judge::Hold, a1: &fencepost::world::history::History) -> std::string::String { <fencepost::judge::Hold>::holder_name(a0, a1) }
fn i1777<'s>(a0: &'s fencepost::judge::Hold, a1: &fencepost::judge::Hold) -> bool { <fencepost::judge::Hold>::overlaps(a0, a1) }
fn i1778<'s>(a0: &'s fencepost::judge::Hold, a1: fencepost::world::history::RecordId) -> bool { <fencepost::judge::Hold>::stands_at(a0, a1) }
fn i1779() where fencepost::judge::Hold: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::HoldEnd as _;
fn i1781(it: &fencepost::judge::HoldEnd) { match it { fencepost::judge::HoldEnd::Released {  } => { } _ => {} } }
fn i1782(it: &fencepost::judge::HoldEnd) { match it { fencepost::judge::HoldEnd::Abandoned {  } => { } _ => {} } }
fn i1783(it: &fencepost::judge::HoldEnd) { match it { fencepost::judge::HoldEnd::Lost {  } => { } _ => {} } }
fn i1784(it: &fencepost::judge::HoldEnd) { match it { fencepost::judge::HoldEnd::Died {  } => { } _ => {} } }
fn i1785(it: &fencepost::judge::HoldEnd) { match it { fencepost::judge::HoldEnd::Open {  } => { } _ => {} } }
fn i1786() where fencepost::judge::HoldEnd: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::holds as _;
fn i1788(a0: &fencepost::world::history::History) -> std::vec::Vec<fencepost::judge::Hold> { fencepost::judge::holds(a0) }
use fencepost::judge::Breach as _;
fn i1790(it: &fencepost::judge::Breach) { match it { fencepost::judge::Breach { .. } => { } } }
fn i1791(a0: impl std::convert::Into<std::string::String>) -> fencepost::judge::Breach { <fencepost::judge::Breach>::new(a0) }
fn i1792(a0: fencepost::judge::Breach, a1: impl std::iter::IntoIterator<Item = fencepost_models::machine::NodeId>) -> fencepost::judge::Breach { <fencepost::judge::Breach>::of(a0, a1) }
fn i1793() where fencepost::judge::Breach: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<&'static str> + std::convert::From<std::string::String> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Invariant as _;
fn i1795(it: &fencepost::judge::Invariant) { match it { fencepost::judge::Invariant { .. } => { } } }
fn i1796<W: fencepost::judge::Watch + 'static>(a0: &'static str, a1: impl std::ops::Fn() -> W + std::marker::Send + std::marker::Sync + 'static) -> fencepost::judge::Invariant { <fencepost::judge::Invariant>::new::<W>(a0, a1) }
const fn i1797<'s>(a0: &'s fencepost::judge::Invariant) -> &'static str { <fencepost::judge::Invariant>::name(a0) }
const fn i1798<'s>(a0: &'s fencepost::judge::Invariant) -> fencepost::judge::ViolationKind { <fencepost::judge::Invariant>::kind(a0) }
fn i1799(_: &fencepost::judge::ViolationKind) { fn has<X: std::convert::From<&'static fencepost::judge::Invariant>>() {} has::<fencepost::judge::ViolationKind>() }
fn i1800() where fencepost::judge::Invariant: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Moment as _;
fn i1802<'h>(it: &fencepost::judge::Moment<'h>) { match it { fencepost::judge::Moment { .. } => { } } }
const fn i1803<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> fencepost::world::SimTime { <fencepost::judge::Moment<'h>>::at(a0) }
const fn i1804<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> fencepost_models::machine::NodeId { <fencepost::judge::Moment<'h>>::node(a0) }
fn i1805<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> &'h str { <fencepost::judge::Moment<'h>>::name(a0) }
const fn i1806<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> fencepost::world::history::Event { <fencepost::judge::Moment<'h>>::event(a0) }
fn i1807<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> std::option::Option<&'h fencepost_models::note::Note> { <fencepost::judge::Moment<'h>>::note(a0) }
fn i1808<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> std::option::Option<&'h str> { <fencepost::judge::Moment<'h>>::remark(a0) }
fn i1809<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> std::option::Option<&'h fencepost::world::history::Envelope> { <fencepost::judge::Moment<'h>>::message(a0) }
fn i1810<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> std::option::Option<&'h fencepost::world::history::Envelope> { <fencepost::judge::Moment<'h>>::brought_by(a0) }
const fn i1811<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> fencepost::world::history::RecordId { <fencepost::judge::Moment<'h>>::id(a0) }
const fn i1812<'s, 'h>(a0: &'s fencepost::judge::Moment<'h>) -> &'h fencepost::world::history::History { <fencepost::judge::Moment<'h>>::history(a0) }
fn i1813<'h>(_: &fencepost::judge::Moment<'h>) { fn has<'h, X: std::marker::Send>() {} has::<fencepost::judge::Moment<'h>>() }
fn i1814<'h>(_: &fencepost::judge::Moment<'h>) { fn has<'h, X: std::marker::Sync>() {} has::<fencepost::judge::Moment<'h>>() }
fn i1815<'h>(_: &fencepost::judge::Moment<'h>) { fn has<'h, X: std::marker::Unpin>() {} has::<fencepost::judge::Moment<'h>>() }
fn i1816<'h>(_: &fencepost::judge::Moment<'h>) { fn has<'h, X: std::clone::Clone>() {} has::<fencepost::judge::Moment<'h>>() }
fn i1817<'h>(_: &fencepost::judge::Moment<'h>) { fn has<'h, X: std::marker::Copy>() {} has::<fencepost::judge::Moment<'h>>() }
fn i1818<'h>(_: &fencepost::judge::Moment<'h>) { fn has<'h, X: std::fmt::Debug>() {} has::<fencepost::judge::Moment<'h>>() }
use fencepost::judge::Watch as _;
fn i1820<'s, This: fencepost::judge::Watch>(a0: &'s mut This, a1: &fencepost::judge::Moment<'_>) -> std::result::Result<(), fencepost::judge::Breach> { This::see(a0, a1) }
fn i1821<'s, This: fencepost::judge::Watch>(a0: &'s mut This, a1: &fencepost::world::history::History) -> std::result::Result<(), fencepost::judge::Breach> { This::end(a0, a1) }
mod i1822 { struct Mine<X>(X); impl<X> fencepost::judge::Watch for Mine<X> where X: Sized { fn see(self: &mut Self, a1: &fencepost::judge::Moment<'_>) -> std::result::Result<(), fencepost::judge::Breach> { loop {} } } }
use fencepost::judge::JudgeSettings as _;
fn i1824(it: &fencepost::judge::JudgeSettings) { match it { fencepost::judge::JudgeSettings { stuck_after: f0, locks: f1, invariants: f2, .. } => { let _: *const std::time::Duration = f0; let _: *const fencepost::judge::LockHome = f1; let _: *const std::vec::Vec<fencepost::judge::Invariant> = f2; } } }
const fn i1825(a0: std::time::Duration, a1: fencepost::judge::LockHome) -> fencepost::judge::JudgeSettings { <fencepost::judge::JudgeSettings>::new(a0, a1) }
fn i1826() where fencepost::judge::JudgeSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::LockHome as _;
fn i1828(it: &fencepost::judge::LockHome) { match it { fencepost::judge::LockHome::Servers { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::machine::NodeId> = f0; } _ => {} } }
fn i1829(it: &fencepost::judge::LockHome) { match it { fencepost::judge::LockHome::Majority { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::machine::NodeId> = f0; } _ => {} } }
fn i1830(it: &fencepost::judge::LockHome) { match it { fencepost::judge::LockHome::Memory {  } => { } _ => {} } }
const fn i1831<'s>(a0: &'s fencepost::judge::LockHome) -> usize { <fencepost::judge::LockHome>::quorum(a0) }
fn i1832() where fencepost::judge::LockHome: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Unjudged as _;
fn i1834(it: &fencepost::judge::Unjudged) { match it { fencepost::judge::Unjudged { kind: f0, reason: f1, .. } => { let _: *const fencepost::judge::ViolationKind = f0; let _: *const std::string::String = f1; } } }
fn i1835() where fencepost::judge::Unjudged: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Verdict as _;
fn i1837(it: &fencepost::judge::Verdict) { match it { fencepost::judge::Verdict { violations: f0, unjudged: f1, books: f2, max_holders: f3, .. } => { let _: *const std::vec::Vec<fencepost::judge::Violation> = f0; let _: *const std::vec::Vec<fencepost::judge::Unjudged> = f1; let _: *const fencepost::judge::Books = f2; let _: *const usize = f3; } } }
fn i1838<'s>(a0: &'s fencepost::judge::Verdict) -> std::collections::BTreeSet<fencepost::judge::ViolationKind> { <fencepost::judge::Verdict>::kinds(a0) }
fn i1839<'s>(a0: &'s fencepost::judge::Verdict, a1: fencepost::judge::ViolationKind) -> std::option::Option<&'s str> { <fencepost::judge::Verdict>::why_unjudged(a0, a1) }
fn i1840<'s>(a0: &'s fencepost::judge::Verdict, a1: fencepost::judge::ViolationKind) -> std::option::Option<&'s fencepost::judge::Violation> { <fencepost::judge::Verdict>::first(a0, a1) }
fn i1841() where fencepost::judge::Verdict: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Violation as _;
fn i1843(it: &fencepost::judge::Violation) { match it { fencepost::judge::Violation { kind: f0, at: f1, record: f2, nodes: f3, detail: f4, .. } => { let _: *const fencepost::judge::ViolationKind = f0; let _: *const fencepost::world::SimTime = f1; let _: *const fencepost::world::history::RecordId = f2; let _: *const std::vec::Vec<fencepost_models::machine::NodeId> = f3; let _: *const std::string::String = f4; } } }
fn i1844() where fencepost::judge::Violation: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::ViolationKind as _;
fn i1846(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::TwoHolders {  } => { } _ => {} } }
fn i1847(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::Oversell {  } => { } _ => {} } }
fn i1848(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::StaleWrite {  } => { } _ => {} } }
fn i1849(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::TokenRegression {  } => { } _ => {} } }
fn i1850(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::ForeignRelease {  } => { } _ => {} } }
fn i1851(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::StuckLock {  } => { } _ => {} } }
fn i1852(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::Own { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
const i1853: [fencepost::judge::ViolationKind; 6] = <fencepost::judge::ViolationKind>::ALL;
const fn i1854(a0: fencepost::judge::ViolationKind) -> &'static str { <fencepost::judge::ViolationKind>::as_str(a0) }
fn i1855() where fencepost::judge::ViolationKind: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::convert::From<&'static fencepost::judge::Invariant> + std::convert::From<&'static str> + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::judge as _;
fn i1857(a0: &fencepost::world::history::History, a1: &fencepost::judge::JudgeSettings) -> fencepost::judge::Verdict { fencepost::judge::judge(a0, a1) }
use fencepost::lessons::Chapter as _;
fn i1859(it: &fencepost::lessons::Chapter) { match it { fencepost::lessons::Chapter { title: f0, lessons: f1, .. } => { let _: *const &'static str = f0; let _: *const &'static [fencepost::lessons::Lesson] = f1; } } }
fn i1860() where fencepost::lessons::Chapter: std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::lessons::Lesson as _;
fn i1862(it: &fencepost::lessons::Lesson) { match it { fencepost::lessons::Lesson { name: f0, question: f1, steps: f2, conclusion: f3, sources: f4, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const &'static [fencepost::lessons::Step] = f2; let _: *const &'static str = f3; let _: *const &'static [fencepost::lessons::Source] = f4; } } }
fn i1863() where fencepost::lessons::Lesson: std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::lessons::Step as _;
fn i1865(it: &fencepost::lessons::Step) { match it { fencepost::lessons::Step { file: f0, toml: f1, notice: f2, is_cure: f3, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const &'static str = f2; let _: *const bool = f3; } } }
fn i1866() where fencepost::lessons::Step: std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::lessons::Source as _;
fn i1868(it: &fencepost::lessons::Source) { match it { fencepost::lessons::Source { what: f0, address: f1, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; } } }
fn i1869() where fencepost::lessons::Source: std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::lessons::CHAPTERS as _;
const i1871: &[fencepost::lessons::Chapter] = fencepost::lessons::CHAPTERS;
use fencepost::lessons::all as _;
fn i1873() -> impl std::iter::Iterator<Item = &'static fencepost::lessons::Lesson> { fencepost::lessons::all() }
use fencepost::lessons::find as _;
fn i1875(a0: &str) -> std::option::Option<&'static fencepost::lessons::Lesson> { fencepost::lessons::find(a0) }
use fencepost::likelihood::json as _;
fn i1877(a0: &fencepost::likelihood::Curve, a1: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::likelihood::json(a0, a1) }
use fencepost::likelihood::TextOptions as _;
fn i1879<'a>(it: &fencepost::likelihood::TextOptions<'a>) { match it { fencepost::likelihood::TextOptions { colour: f0, replay: f1 } => { let _: *const bool = f0; let _: *const std::option::Option<&'a str> = f1; } } }
fn i1880<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
fn i1881<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
fn i1882<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
fn i1883<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
fn i1884<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
fn i1885<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
fn i1886<'a>(_: &fencepost::likelihood::TextOptions<'a>) { fn has<'a, X: std::default::Default>() {} has::<fencepost::likelihood::TextOptions<'a>>() }
use fencepost::likelihood::text as _;
fn i1888(a0: &fencepost::likelihood::Curve, a1: &fencepost::likelihood::TextOptions<'_>) -> std::string::String { fencepost::likelihood::text(a0, a1) }
use fencepost::likelihood::Likelihood as _;
fn i1890(it: &fencepost::likelihood::Likelihood) { match it { fencepost::likelihood::Likelihood { .. } => { } } }
const fn i1891(a0: fencepost::scenario::Scenario, a1: u64) -> fencepost::likelihood::Likelihood { <fencepost::likelihood::Likelihood>::new(a0, a1) }
const fn i1892(a0: fencepost::likelihood::Likelihood, a1: fencepost::judge::ViolationKind) -> fencepost::likelihood::Likelihood { <fencepost::likelihood::Likelihood>::kind(a0, a1) }
const fn i1893(a0: fencepost::likelihood::Likelihood, a1: usize) -> fencepost::likelihood::Likelihood { <fencepost::likelihood::Likelihood>::points(a0, a1) }
const fn i1894(a0: fencepost::likelihood::Likelihood, a1: u32) -> fencepost::likelihood::Likelihood { <fencepost::likelihood::Likelihood>::futures(a0, a1) }
const fn i1895(a0: fencepost::likelihood::Likelihood, a1: std::num::NonZeroUsize) -> fencepost::likelihood::Likelihood { <fencepost::likelihood::Likelihood>::jobs(a0, a1) }
fn i1896<'s>(a0: &'s fencepost::likelihood::Likelihood) -> std::result::Result<std::option::Option<fencepost::likelihood::Curve>, fencepost::likelihood::LikelihoodError> { <fencepost::likelihood::Likelihood>::carry_out(a0) }
fn i1897<'s>(a0: &'s fencepost::likelihood::Likelihood, a1: impl std::ops::FnMut(usize)) -> std::result::Result<std::option::Option<fencepost::likelihood::Curve>, fencepost::likelihood::LikelihoodError> { <fencepost::likelihood::Likelihood>::watch(a0, a1) }
fn i1898() where fencepost::likelihood::Likelihood: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::likelihood::LikelihoodError as _;
fn i1900(it: &fencepost::likelihood::LikelihoodError) { match it { fencepost::likelihood::LikelihoodError::Scenario { 0: f0 } => { let _: *const fencepost::scenario::Failure = f0; } _ => {} } }
fn i1901(it: &fencepost::likelihood::LikelihoodError) { match it { fencepost::likelihood::LikelihoodError::Threads { 0: f0 } => { let _: *const fencepost::hunt::NoThreads = f0; } _ => {} } }
fn i1902() where fencepost::likelihood::LikelihoodError: std::convert::From<fencepost::hunt::NoThreads> + std::convert::From<fencepost::scenario::Failure> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::likelihood::Curve as _;
fn i1904(it: &fencepost::likelihood::Curve) { match it { fencepost::likelihood::Curve { scenario: f0, seed: f1, violation: f2, futures: f3, points: f4, lost: f5, sealed: f6, .. } => { let _: *const std::string::String = f0; let _: *const u64 = f1; let _: *const fencepost::judge::Violation = f2; let _: *const u32 = f3; let _: *const std::vec::Vec<fencepost::likelihood::Point> = f4; let _: *const std::option::Option<fencepost::likelihood::Turn> = f5; let _: *const std::option::Option<fencepost::likelihood::Turn> = f6; } } }
fn i1905() where fencepost::likelihood::Curve: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::likelihood::Point as _;
fn i1907(it: &fencepost::likelihood::Point) { match it { fencepost::likelihood::Point { event: f0, at: f1, violating: f2, failed: f3, first_violating: f4, first_harmless: f5, .. } => { let _: *const fencepost::world::history::RecordId = f0; let _: *const fencepost::world::SimTime = f1; let _: *const u32 = f2; let _: *const u32 = f3; let _: *const std::option::Option<std::num::NonZeroU64> = f4; let _: *const std::option::Option<std::num::NonZeroU64> = f5; } } }
fn i1908() where fencepost::likelihood::Point: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::likelihood::Turn as _;
fn i1910(it: &fencepost::likelihood::Turn) { match it { fencepost::likelihood::Turn { from: f0, before: f1, is_exact: f2, between: f3, .. } => { let _: *const fencepost::likelihood::Point = f0; let _: *const std::option::Option<fencepost::likelihood::Point> = f1; let _: *const bool = f2; let _: *const std::vec::Vec<fencepost::counterfactual::Moment> = f3; } } }
fn i1911() where fencepost::likelihood::Turn: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
#[cfg(feature = "redis")] use fencepost::own::redis as _;
use fencepost::own::zookeeper as _;
use fencepost::own::Bytes as _;
use fencepost::own::OwnLock as _;
use fencepost::own::machine as _;
use fencepost::own::Message as _;
use fencepost::own::Name as _;
use fencepost::own::Note as _;
use fencepost::own::ReleaseOutcome as _;
use fencepost::own::Connection as _;
use fencepost::own::Host as _;
use fencepost::own::TimedOut as _;
use fencepost::own::Random as _;
use fencepost::own::Reply as _;
use fencepost::own::BuyerSettings as _;
use fencepost::own::LocalClock as _;
use fencepost::own::Mono as _;
use fencepost::own::Wall as _;
use fencepost::own::NoSuchNode as _;
fn i1931(it: &fencepost::own::NoSuchNode) { match it { fencepost::own::NoSuchNode { name: f0, known: f1, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } } }
fn i1932(_: &fencepost::own::NotConnected) { fn has<X: std::convert::From<fencepost::own::NoSuchNode>>() {} has::<fencepost::own::NotConnected>() }
fn i1933() where fencepost::own::NoSuchNode: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::own::Node as _;
fn i1935(it: &fencepost::own::Node) { match it { fencepost::own::Node { .. } => { } } }
const fn i1936<'s>(a0: &'s fencepost::own::Node) -> &'s fencepost_models::process::Host { <fencepost::own::Node>::host(a0) }
fn i1937<'s>(a0: &'s fencepost::own::Node) -> &'s str { <fencepost::own::Node>::name(a0) }
fn i1938<'s>(a0: &'s fencepost::own::Node) -> impl std::iter::Iterator<Item = &'s str> { <fencepost::own::Node>::servers(a0) }
fn i1939<'s>(a0: &'s fencepost::own::Node, a1: &str) -> std::result::Result<fencepost_models::machine::NodeId, fencepost::own::NoSuchNode> { <fencepost::own::Node>::find(a0, a1) }
async fn i1940<'s>(a0: &'s fencepost::own::Node, a1: &str) -> std::result::Result<fencepost_models::process::Connection, fencepost::own::NotConnected> { <fencepost::own::Node>::connect(a0, a1).await }
fn i1941<'s>(a0: &'s fencepost::own::Node, a1: std::time::Duration) -> fencepost::own::zookeeper::ZooKeeper { <fencepost::own::Node>::zookeeper(a0, a1) }
#[cfg(feature = "redis")] fn i1942<'s>(a0: &'s fencepost::own::Node, a1: &str, a2: std::time::Duration) -> fencepost::own::redis::ConnectionManager { <fencepost::own::Node>::redis_manager(a0, a1, a2) }
#[cfg(feature = "redis")] async fn i1943<'s>(a0: &'s fencepost::own::Node, a1: &str) -> redis::RedisResult<fencepost::own::redis::Connection> { <fencepost::own::Node>::redis(a0, a1).await }
fn i1944() where fencepost::own::Node: std::clone::Clone + std::marker::Unpin {}
use fencepost::own::NotConnected as _;
fn i1946(it: &fencepost::own::NotConnected) { match it { fencepost::own::NotConnected::NoSuchNode { 0: f0 } => { let _: *const fencepost::own::NoSuchNode = f0; } _ => {} } }
fn i1947(it: &fencepost::own::NotConnected) { match it { fencepost::own::NotConnected::Closed { 0: f0 } => { let _: *const fencepost_models::machine::CloseReason = f0; } _ => {} } }
fn i1948() where fencepost::own::NotConnected: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost::own::NoSuchNode> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::own::OwnRecipe as _;
fn i1950(it: &fencepost::own::OwnRecipe) { match it { fencepost::own::OwnRecipe { .. } => { } } }
const fn i1951(a0: fencepost::own::OwnRecipe, a1: std::time::Duration) -> fencepost::own::OwnRecipe { <fencepost::own::OwnRecipe>::lease(a0, a1) }
const fn i1952(a0: fencepost::own::OwnRecipe) -> fencepost::own::OwnRecipe { <fencepost::own::OwnRecipe>::without_tokens(a0) }
fn i1953(_: &fencepost::scenario::Recipe) { fn has<X: std::convert::From<fencepost::own::OwnRecipe>>() {} has::<fencepost::scenario::Recipe>() }
fn i1954() where fencepost::own::OwnRecipe: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::own::recipe as _;
fn i1956<L, F>(a0: &str, a1: F) -> fencepost::own::OwnRecipe where L: fencepost_models::locks::own::OwnLock + 'static, L::Guard: 'static, F: std::ops::AsyncFn(fencepost::own::Node) -> L + std::clone::Clone + std::marker::Send + std::marker::Sync + 'static { fencepost::own::recipe::<L, F>(a0, a1) }
use fencepost::own::worker as _;
fn i1958<L, F, W>(a0: &str, a1: F, a2: W) -> fencepost::own::OwnRecipe where L: fencepost_models::locks::own::OwnLock + 'static, L::Guard: 'static, F: std::ops::AsyncFn(fencepost::own::Node) -> L + std::clone::Clone + std::marker::Send + std::marker::Sync + 'static, W: std::ops::AsyncFn(fencepost::own::Node, std::option::Option<u64>) + std::clone::Clone + std::marker::Send + std::marker::Sync + 'static { fencepost::own::worker::<L, F, W>(a0, a1, a2) }
use fencepost::own::OwnServers as _;
fn i1960(it: &fencepost::own::OwnServers) { match it { fencepost::own::OwnServers { .. } => { } } }
const fn i1961() -> fencepost::own::OwnServers { <fencepost::own::OwnServers>::new() }
fn i1962<M: fencepost_models::machine::Machine + 'static>(a0: fencepost::own::OwnServers, a1: &str, a2: impl std::ops::Fn(fencepost_models::machine::Boot) -> M + std::marker::Send + std::marker::Sync + 'static) -> fencepost::own::OwnServers { <fencepost::own::OwnServers>::server::<M>(a0, a1, a2) }
fn i1963(_: &fencepost::scenario::Backend) { fn has<X: std::convert::From<fencepost::own::OwnServers>>() {} has::<fencepost::scenario::Backend>() }
fn i1964() where fencepost::own::OwnServers: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::report::html as _;
use fencepost::report::FaultReport as _;
fn i1967(it: &fencepost::report::FaultReport) { match it { fencepost::report::FaultReport { kind: f0, at_ms: f1, target: f2, fired: f3, hits: f4, .. } => { let _: *const &'static str = f0; let _: *const std::option::Option<u64> = f1; let _: *const std::string::String = f2; let _: *const bool = f3; let _: *const u64 = f4; } } }
fn i1968() where fencepost::report::FaultReport: serde::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::report::RunReport as _;
fn i1970<'a>(it: &fencepost::report::RunReport<'a>) { match it { fencepost::report::RunReport { scenario: f0, seed: f1, digest: f2, backend: f3, recipe: f4, fencing: f5, simulated_ms: f6, events: f7, messages: f8, stock_initial: f9, stock_remaining: f10, sold: f11, oversold: f12, missing: f13, doubled: f14, fenced_off: f15, max_holders: f16, violations: f17, unjudged: f18, faults: f19, expected: f20, as_expected: f21, .. } => { let _: *const &'a str = f0; let _: *const u64 = f1; let _: *const fencepost::world::Digest = f2; let _: *const std::option::Option<&'static str> = f3; let _: *const &'static str = f4; let _: *const fencepost_models::shop::Fencing = f5; let _: *const u64 = f6; let _: *const u64 = f7; let _: *const u64 = f8; let _: *const u64 = f9; let _: *const u64 = f10; let _: *const u64 = f11; let _: *const u64 = f12; let _: *const u64 = f13; let _: *const u64 = f14; let _: *const u64 = f15; let _: *const usize = f16; let _: *const std::vec::Vec<fencepost::report::ViolationReport<'a>> = f17; let _: *const &'a [fencepost::judge::Unjudged] = f18; let _: *const std::vec::Vec<fencepost::report::FaultReport> = f19; let _: *const std::option::Option<std::vec::Vec<fencepost::judge::ViolationKind>> = f20; let _: *const bool = f21; } } }
fn i1971<'a>(a0: &'a fencepost::scenario::Scenario, a1: &'a fencepost::scenario::Outcome) -> fencepost::report::RunReport<'a> { <fencepost::report::RunReport<'a>>::new(a0, a1) }
fn i1972<'a>(_: &fencepost::report::RunReport<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::report::RunReport<'a>>() }
fn i1973<'a>(_: &fencepost::report::RunReport<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::report::RunReport<'a>>() }
fn i1974<'a>(_: &fencepost::report::RunReport<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::report::RunReport<'a>>() }
fn i1975<'a>(_: &fencepost::report::RunReport<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::report::RunReport<'a>>() }
fn i1976<'a>(_: &fencepost::report::RunReport<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::report::RunReport<'a>>() }
fn i1977<'a>(_: &fencepost::report::RunReport<'a>) { fn has<'a, X: serde::Serialize>() {} has::<fencepost::report::RunReport<'a>>() }
use fencepost::report::ViolationReport as _;
fn i1979<'a>(it: &fencepost::report::ViolationReport<'a>) { match it { fencepost::report::ViolationReport { kind: f0, at_ms: f1, nodes: f2, detail: f3, .. } => { let _: *const fencepost::judge::ViolationKind = f0; let _: *const u64 = f1; let _: *const std::vec::Vec<&'a str> = f2; let _: *const &'a str = f3; } } }
fn i1980<'a>(_: &fencepost::report::ViolationReport<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::report::ViolationReport<'a>>() }
fn i1981<'a>(_: &fencepost::report::ViolationReport<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::report::ViolationReport<'a>>() }
fn i1982<'a>(_: &fencepost::report::ViolationReport<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::report::ViolationReport<'a>>() }
fn i1983<'a>(_: &fencepost::report::ViolationReport<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::report::ViolationReport<'a>>() }
fn i1984<'a>(_: &fencepost::report::ViolationReport<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::report::ViolationReport<'a>>() }
fn i1985<'a>(_: &fencepost::report::ViolationReport<'a>) { fn has<'a, X: serde::Serialize>() {} has::<fencepost::report::ViolationReport<'a>>() }
use fencepost::report::json as _;
fn i1987(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome, a2: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::report::json(a0, a1, a2) }
use fencepost::report::jsonl as _;
fn i1989(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome, a2: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::report::jsonl(a0, a1, a2) }
use fencepost::report::operations as _;
fn i1991(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome, a2: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::report::operations(a0, a1, a2) }
use fencepost::report::perfetto as _;
fn i1993(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome, a2: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::report::perfetto(a0, a1, a2) }
use fencepost::report::SHIVIZ_REGEX as _;
const i1995: &str = fencepost::report::SHIVIZ_REGEX;
use fencepost::report::shiviz as _;
fn i1997(a0: &fencepost::scenario::Outcome, a1: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::report::shiviz(a0, a1) }
use fencepost::report::TextOptions as _;
fn i1999<'a>(it: &fencepost::report::TextOptions<'a>) { match it { fencepost::report::TextOptions { colour: f0, max_rows: f1, width: f2, replay: f3 } => { let _: *const bool = f0; let _: *const usize = f1; let _: *const usize = f2; let _: *const std::option::Option<&'a str> = f3; } } }
fn i2000<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2001<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2002<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2003<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2004<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2005<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2006<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::cmp::PartialEq>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2007<'a>(_: &fencepost::report::TextOptions<'a>) { fn has<'a, X: std::cmp::Eq>() {} has::<fencepost::report::TextOptions<'a>>() }
fn i2008(_: &fencepost::report::TextOptions<'_>) { fn has<X: std::default::Default>() {} has::<fencepost::report::TextOptions<'_>>() }
use fencepost::report::text as _;
fn i2010(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome) -> std::string::String { fencepost::report::text(a0, a1) }
use fencepost::report::write_text as _;
fn i2012(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome, a2: &fencepost::report::TextOptions<'_>, a3: &mut (impl std::fmt::Write)) -> std::fmt::Result { fencepost::report::write_text(a0, a1, a2, a3) }
use fencepost::report::trace as _;
fn i2014(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome) -> std::string::String { fencepost::report::trace(a0, a1) }
use fencepost::scenario::FaultKind as _;
use fencepost::scenario::RandomFaults as _;
use fencepost::scenario::Fencing as _;
use fencepost::scenario::Backend as _;
fn i2019(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::Redis { 0: f0 } => { let _: *const fencepost_models::redis::server::RedisSettings = f0; } _ => {} } }
fn i2020(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::RedisSentinel { 0: f0 } => { let _: *const fencepost::scenario::RedisSentinel = f0; } _ => {} } }
fn i2021(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::RedisCluster { 0: f0 } => { let _: *const fencepost::scenario::RedisCluster = f0; } _ => {} } }
fn i2022(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::RedisIndependent { 0: f0 } => { let _: *const fencepost::scenario::RedisIndependent = f0; } _ => {} } }
fn i2023(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::ZooKeeper { 0: f0 } => { let _: *const fencepost::scenario::ZooKeeper = f0; } _ => {} } }
fn i2024(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::Memory { processes: f0 } => { let _: *const u16 = f0; } _ => {} } }
fn i2025(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::Own { 0: f0 } => { let _: *const fencepost::own::OwnServers = f0; } _ => {} } }
const fn i2026<'s>(a0: &'s fencepost::scenario::Backend) -> &'static str { <fencepost::scenario::Backend>::as_str(a0) }
fn i2027<'s>(a0: &'s fencepost::scenario::Backend) -> std::vec::Vec<std::string::String> { <fencepost::scenario::Backend>::server_names(a0) }
const fn i2028<'s>(a0: &'s fencepost::scenario::Backend) -> u16 { <fencepost::scenario::Backend>::replicas(a0) }
fn i2029<'s>(a0: &'s fencepost::scenario::Backend) -> std::vec::Vec<std::string::String> { <fencepost::scenario::Backend>::watcher_names(a0) }
fn i2030<'s>(a0: &'s fencepost::scenario::Backend) -> std::vec::Vec<std::string::String> { <fencepost::scenario::Backend>::failover_targets(a0) }
const fn i2031<'s>(a0: &'s fencepost::scenario::Backend) -> std::option::Option<&'s fencepost_models::redis::server::RedisSettings> { <fencepost::scenario::Backend>::redis(a0) }
const fn i2032<'s>(a0: &'s fencepost::scenario::Backend) -> std::time::Duration { <fencepost::scenario::Backend>::settles_after(a0) }
const fn i2033<'s>(a0: &'s fencepost::scenario::Backend) -> std::time::Duration { <fencepost::scenario::Backend>::recovers_after(a0) }
const fn i2034<'s>(a0: &'s fencepost::scenario::Backend) -> bool { <fencepost::scenario::Backend>::takes_load(a0) }
fn i2035() where fencepost::scenario::Backend: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost::own::OwnServers> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::RedisCluster as _;
fn i2037(it: &fencepost::scenario::RedisCluster) { match it { fencepost::scenario::RedisCluster { redis: f0, masters: f1, replicas: f2, cluster: f3, moves_slot_after: f4 } => { let _: *const fencepost_models::redis::server::RedisSettings = f0; let _: *const u16 = f1; let _: *const u16 = f2; let _: *const fencepost_models::redis::cluster::ClusterSettings = f3; let _: *const std::option::Option<std::time::Duration> = f4; } } }
const i2038: u16 = <fencepost::scenario::RedisCluster>::MAX_NODES;
const fn i2039<'s>(a0: &'s fencepost::scenario::RedisCluster) -> u16 { <fencepost::scenario::RedisCluster>::servers(a0) }
fn i2040<'s>(a0: &'s fencepost::scenario::RedisCluster, a1: &[fencepost_models::machine::NodeId]) -> fencepost_models::redis::cluster::ClusterSettings { <fencepost::scenario::RedisCluster>::node(a0, a1) }
fn i2041() where fencepost::scenario::RedisCluster: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::RedisIndependent as _;
fn i2043(it: &fencepost::scenario::RedisIndependent) { match it { fencepost::scenario::RedisIndependent { redis: f0, servers: f1, restart_delay: f2 } => { let _: *const fencepost_models::redis::server::RedisSettings = f0; let _: *const u16 = f1; let _: *const std::time::Duration = f2; } } }
const i2044: u16 = <fencepost::scenario::RedisIndependent>::MAX_NODES;
fn i2045() where fencepost::scenario::RedisIndependent: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::RedisSentinel as _;
fn i2047(it: &fencepost::scenario::RedisSentinel) { match it { fencepost::scenario::RedisSentinel { redis: f0, replicas: f1, sentinels: f2, quorum: f3, down_after: f4, failover_timeout: f5, parallel_syncs: f6 } => { let _: *const fencepost_models::redis::server::RedisSettings = f0; let _: *const u16 = f1; let _: *const u16 = f2; let _: *const u32 = f3; let _: *const std::time::Duration = f4; let _: *const std::time::Duration = f5; let _: *const u32 = f6; } } }
const i2048: u16 = <fencepost::scenario::RedisSentinel>::MAX_NODES;
fn i2049<'s>(a0: &'s fencepost::scenario::RedisSentinel, a1: fencepost_models::machine::NodeId) -> fencepost_models::redis::sentinel::SentinelSettings { <fencepost::scenario::RedisSentinel>::sentinel(a0, a1) }
fn i2050<'s>(a0: &'s fencepost::scenario::RedisSentinel, a1: std::option::Option<fencepost_models::machine::NodeId>) -> fencepost_models::redis::server::RedisSettings { <fencepost::scenario::RedisSentinel>::server(a0, a1) }
fn i2051() where fencepost::scenario::RedisSentinel: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::ZooKeeper as _;
fn i2053(it: &fencepost::scenario::ZooKeeper) { match it { fencepost::scenario::ZooKeeper { servers: f0, tick: f1, init_limit: f2, sync_limit: f3, logs_before_ack: f4 } => { let _: *const u16 = f0; let _: *const std::time::Duration = f1; let _: *const u32 = f2; let _: *const u32 = f3; let _: *const bool = f4; } } }
const i2054: u16 = <fencepost::scenario::ZooKeeper>::MAX_NODES;
fn i2055<'s>(a0: &'s fencepost::scenario::ZooKeeper, a1: &[fencepost_models::machine::NodeId]) -> fencepost_models::zookeeper::EnsembleSettings { <fencepost::scenario::ZooKeeper>::settings(a0, a1) }
fn i2056() where fencepost::scenario::ZooKeeper: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Failure as _;
fn i2058(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Unfit { recipe: f0, backend: f1 } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i2059(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Buyers { buyers: f0 } => { let _: *const u16 = f0; } _ => {} } }
fn i2060(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::LoadWithoutBackend {  } => { } _ => {} } }
fn i2061(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Processes { processes: f0, buyers: f1 } => { let _: *const u16 = f0; let _: *const u16 = f1; } _ => {} } }
fn i2062(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::UnknownNode { node: f0, known: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i2063(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Invariant { name: f0, reason: f1 } => { let _: *const &'static str = f0; let _: *const &'static str = f1; } _ => {} } }
fn i2064(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Run { 0: f0 } => { let _: *const fencepost::world::RunError = f0; } _ => {} } }
fn i2065(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Panicked { seed: f0, message: f1 } => { let _: *const u64 = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i2066(_: &fencepost::gallery::GalleryError) { fn has<X: std::convert::From<fencepost::scenario::Failure>>() {} has::<fencepost::gallery::GalleryError>() }
fn i2067(_: &fencepost::hunt::HuntError) { fn has<X: std::convert::From<fencepost::scenario::Failure>>() {} has::<fencepost::hunt::HuntError>() }
fn i2068(_: &fencepost::likelihood::LikelihoodError) { fn has<X: std::convert::From<fencepost::scenario::Failure>>() {} has::<fencepost::likelihood::LikelihoodError>() }
fn i2069() where fencepost::scenario::Failure: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost::world::RunError> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Outcome as _;
fn i2071(it: &fencepost::scenario::Outcome) { match it { fencepost::scenario::Outcome { plan: f0, run: f1, verdict: f2, .. } => { let _: *const fencepost_faults::Plan = f0; let _: *const fencepost::world::Run = f1; let _: *const fencepost::judge::Verdict = f2; } } }
fn i2072() where fencepost::scenario::Outcome: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::InvalidScenario as _;
fn i2074(it: &fencepost::scenario::InvalidScenario) { match it { fencepost::scenario::InvalidScenario { .. } => { } } }
fn i2075<'s>(a0: &'s fencepost::scenario::InvalidScenario) -> &'s str { <fencepost::scenario::InvalidScenario>::name(a0) }
fn i2076<'s>(a0: &'s fencepost::scenario::InvalidScenario) -> &'s [fencepost::scenario::Located] { <fencepost::scenario::InvalidScenario>::problems(a0) }
fn i2077(_: &fencepost::counterfactual::Unsettable) { fn has<X: std::convert::From<fencepost::scenario::InvalidScenario>>() {} has::<fencepost::counterfactual::Unsettable>() }
fn i2078(_: &fencepost::gallery::GalleryError) { fn has<X: std::convert::From<fencepost::scenario::InvalidScenario>>() {} has::<fencepost::gallery::GalleryError>() }
fn i2079(_: &fencepost::scenario::ScenarioError) { fn has<X: std::convert::From<fencepost::scenario::InvalidScenario>>() {} has::<fencepost::scenario::ScenarioError>() }
fn i2080() where fencepost::scenario::InvalidScenario: miette::Diagnostic + std::clone::Clone + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Located as _;
fn i2082(it: &fencepost::scenario::Located) { match it { fencepost::scenario::Located { problem: f0, line: f1, column: f2, .. } => { let _: *const fencepost_faults::toml::Problem = f0; let _: *const usize = f1; let _: *const usize = f2; } } }
fn i2083() where fencepost::scenario::Located: miette::Diagnostic + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::ScenarioError as _;
fn i2085(it: &fencepost::scenario::ScenarioError) { match it { fencepost::scenario::ScenarioError::Unreadable { path: f0, reason: f1, help: f2 } => { let _: *const std::path::PathBuf = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; } _ => {} } }
fn i2086(it: &fencepost::scenario::ScenarioError) { match it { fencepost::scenario::ScenarioError::Invalid { 0: f0 } => { let _: *const fencepost::scenario::InvalidScenario = f0; } _ => {} } }
fn i2087() where fencepost::scenario::ScenarioError: miette::Diagnostic + std::convert::From<fencepost::scenario::InvalidScenario> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::render as _;
fn i2089(a0: &(dyn miette::Diagnostic), a1: bool, a2: usize) -> std::string::String { fencepost::scenario::render(a0, a1, a2) }
use fencepost::scenario::MAX_FILE_BYTES as _;
const i2091: u64 = fencepost::scenario::MAX_FILE_BYTES;
use fencepost::scenario::LinkSettings as _;
fn i2093(it: &fencepost::scenario::LinkSettings) { match it { fencepost::scenario::LinkSettings { from: f0, to: f1, latency: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const fencepost::world::Latency = f2; } } }
fn i2094() where fencepost::scenario::LinkSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::NetworkSettings as _;
fn i2096(it: &fencepost::scenario::NetworkSettings) { match it { fencepost::scenario::NetworkSettings { latency: f0, links: f1, .. } => { let _: *const fencepost::world::Latency = f0; let _: *const std::vec::Vec<fencepost::scenario::LinkSettings> = f1; } } }
fn i2097() where fencepost::scenario::NetworkSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Recipe as _;
fn i2099(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::None {  } => { } _ => {} } }
fn i2100(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::ConditionalUpdate {  } => { } _ => {} } }
fn i2101(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::Jvm { 0: f0 } => { let _: *const fencepost_models::locks::jvm::JvmLockSettings = f0; } _ => {} } }
fn i2102(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SetNx { 0: f0 } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; } _ => {} } }
fn i2103(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SetNxPlainDel { 0: f0 } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; } _ => {} } }
fn i2104(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SetnxExpire { 0: f0 } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; } _ => {} } }
fn i2105(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::Redisson { 0: f0 } => { let _: *const fencepost_models::locks::redisson::RedissonSettings = f0; } _ => {} } }
fn i2106(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedissonFenced { 0: f0 } => { let _: *const fencepost_models::locks::redisson::RedissonSettings = f0; } _ => {} } }
fn i2107(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedissonMulti { 0: f0 } => { let _: *const fencepost::scenario::RedissonMulti = f0; } _ => {} } }
fn i2108(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::Redlock { 0: f0 } => { let _: *const fencepost_models::locks::redlock::RedlockSettings = f0; } _ => {} } }
fn i2109(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::ZooKeeper { 0: f0 } => { let _: *const fencepost_models::locks::zookeeper::ZooKeeperLockSettings = f0; } _ => {} } }
fn i2110(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::Curator { 0: f0 } => { let _: *const fencepost_models::locks::curator::CuratorSettings = f0; } _ => {} } }
fn i2111(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::Own { 0: f0 } => { let _: *const fencepost::own::OwnRecipe = f0; } _ => {} } }
const fn i2112<'s>(a0: &'s fencepost::scenario::Recipe) -> &'static str { <fencepost::scenario::Recipe>::as_str(a0) }
const fn i2113<'s>(a0: &'s fencepost::scenario::Recipe) -> std::option::Option<&'s fencepost_models::locks::redis::RedisLockSettings> { <fencepost::scenario::Recipe>::redis(a0) }
const fn i2114<'s>(a0: &'s fencepost::scenario::Recipe) -> std::option::Option<&'s fencepost_models::locks::redisson::RedissonSettings> { <fencepost::scenario::Recipe>::redisson(a0) }
fn i2115<'s>(a0: &'s fencepost::scenario::Recipe) -> std::option::Option<&'s fencepost_models::note::Name> { <fencepost::scenario::Recipe>::key(a0) }
const fn i2116<'s>(a0: &'s fencepost::scenario::Recipe) -> bool { <fencepost::scenario::Recipe>::gives_tokens(a0) }
const fn i2117<'s>(a0: &'s fencepost::scenario::Recipe) -> bool { <fencepost::scenario::Recipe>::knows_its_end(a0) }
const fn i2118<'s>(a0: &'s fencepost::scenario::Recipe) -> bool { <fencepost::scenario::Recipe>::is_reentrant(a0) }
const fn i2119<'s>(a0: &'s fencepost::scenario::Recipe) -> bool { <fencepost::scenario::Recipe>::is_lock(a0) }
const fn i2120<'s>(a0: &'s fencepost::scenario::Recipe) -> std::option::Option<std::time::Duration> { <fencepost::scenario::Recipe>::lease(a0) }
fn i2121<'s>(a0: &'s fencepost::scenario::Recipe) -> std::time::Duration { <fencepost::scenario::Recipe>::free_again_after(a0) }
fn i2122<'s>(a0: &'s fencepost::scenario::Recipe) -> std::time::Duration { <fencepost::scenario::Recipe>::stuck_after(a0) }
const fn i2123<'s>(a0: &'s fencepost::scenario::Recipe, a1: std::option::Option<&fencepost::scenario::Backend>) -> bool { <fencepost::scenario::Recipe>::fits(a0, a1) }
fn i2124() where fencepost::scenario::Recipe: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost::own::OwnRecipe> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::RedissonMulti as _;
fn i2126(it: &fencepost::scenario::RedissonMulti) { match it { fencepost::scenario::RedissonMulti { lock: f0, needs: f1 } => { let _: *const fencepost_models::locks::redisson::RedissonSettings = f0; let _: *const fencepost_models::locks::redisson::multi::Needs = f1; } } }
fn i2127() where fencepost::scenario::RedissonMulti: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Scenario as _;
fn i2129(it: &fencepost::scenario::Scenario) { match it { fencepost::scenario::Scenario { title: f0, explain: f1, seed: f2, duration: f3, backend: f4, lock: f5, shop: f6, load: f7, network: f8, faults: f9, random_faults: f10, limits: f11, stuck_after: f12, invariants: f13, expect: f14, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const u64 = f2; let _: *const std::time::Duration = f3; let _: *const std::option::Option<fencepost::scenario::Backend> = f4; let _: *const fencepost::scenario::Recipe = f5; let _: *const fencepost::scenario::Shop = f6; let _: *const std::option::Option<fencepost_models::load::LoadSettings> = f7; let _: *const fencepost::scenario::NetworkSettings = f8; let _: *const fencepost_faults::Plan = f9; let _: *const std::option::Option<fencepost_faults::RandomFaults> = f10; let _: *const fencepost::world::Limits = f11; let _: *const std::option::Option<std::time::Duration> = f12; let _: *const std::vec::Vec<fencepost::judge::Invariant> = f13; let _: *const std::option::Option<std::collections::BTreeSet<fencepost::judge::ViolationKind>> = f14; } } }
fn i2130<'s>(a0: &'s fencepost::scenario::Scenario, a1: u64) -> std::result::Result<fencepost::scenario::Outcome, fencepost::scenario::Failure> { <fencepost::scenario::Scenario>::run(a0, a1) }
fn i2131<'s>(a0: &'s fencepost::scenario::Scenario, a1: u64) -> std::result::Result<fencepost::world::Run, fencepost::scenario::Failure> { <fencepost::scenario::Scenario>::record(a0, a1) }
fn i2132<'s>(a0: &'s fencepost::scenario::Scenario, a1: u64, a2: fencepost::world::history::RecordId, a3: std::num::NonZeroU64) -> std::result::Result<fencepost::scenario::Outcome, fencepost::scenario::Failure> { <fencepost::scenario::Scenario>::run_otherwise(a0, a1, a2, a3) }
fn i2133<'s>(a0: &'s fencepost::scenario::Scenario, a1: &fencepost::judge::Verdict) -> bool { <fencepost::scenario::Scenario>::is_met_by(a0, a1) }
fn i2134<'s>(a0: &'s fencepost::scenario::Scenario, a1: u64) -> fencepost_faults::Plan { <fencepost::scenario::Scenario>::plan(a0, a1) }
fn i2135<'s>(a0: &'s fencepost::scenario::Scenario) -> fencepost_faults::Stage { <fencepost::scenario::Scenario>::stage(a0) }
fn i2136(a0: &std::path::Path) -> std::result::Result<fencepost::scenario::Scenario, fencepost::scenario::ScenarioError> { <fencepost::scenario::Scenario>::read(a0) }
fn i2137(a0: &std::path::Path) -> std::result::Result<std::string::String, fencepost::scenario::ScenarioError> { <fencepost::scenario::Scenario>::read_text(a0) }
fn i2138(a0: &str, a1: &str) -> std::result::Result<fencepost::scenario::Scenario, fencepost::scenario::InvalidScenario> { <fencepost::scenario::Scenario>::from_toml(a0, a1) }
fn i2139<'s>(a0: &'s fencepost::scenario::Scenario, a1: &str, a2: &str) -> std::result::Result<fencepost::scenario::Scenario, fencepost::scenario::InvalidScenario> { <fencepost::scenario::Scenario>::read_toml(a0, a1, a2) }
fn i2140<'s>(a0: &'s fencepost::scenario::Scenario) -> std::string::String { <fencepost::scenario::Scenario>::to_toml(a0) }
fn i2141(a0: fencepost::scenario::Scenario, a1: impl std::ops::FnOnce(&mut fencepost::scenario::Scenario)) -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::but(a0, a1) }
fn i2142<'s>(a0: &'s fencepost::scenario::Scenario) -> std::time::Duration { <fencepost::scenario::Scenario>::opens_after(a0) }
fn i2143<'s>(a0: &'s fencepost::scenario::Scenario) -> fencepost::judge::JudgeSettings { <fencepost::scenario::Scenario>::judge_settings(a0) }
fn i2144(a0: fencepost::scenario::Scenario, a1: &[fencepost_faults::FaultKind], a2: u32) -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::under(a0, a1, a2) }
fn i2145<'s>(a0: &'s fencepost::scenario::Scenario) -> std::vec::Vec<std::string::String> { <fencepost::scenario::Scenario>::misplaced_settings(a0) }
fn i2146<'s>(a0: &'s fencepost::scenario::Scenario) -> std::vec::Vec<std::string::String> { <fencepost::scenario::Scenario>::node_names(a0) }
fn i2147() where fencepost::scenario::Scenario: fencepost::claim::Claims + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Shop as _;
fn i2149(it: &fencepost::scenario::Shop) { match it { fencepost::scenario::Shop { stock: f0, buyers: f1, fencing: f2, order_id: f3, opens: f4, buyer: f5, .. } => { let _: *const u64 = f0; let _: *const u16 = f1; let _: *const fencepost_models::shop::Fencing = f2; let _: *const bool = f3; let _: *const std::option::Option<std::time::Duration> = f4; let _: *const fencepost_models::shop::buyer::BuyerSettings = f5; } } }
const i2150: u16 = <fencepost::scenario::Shop>::MAX_BUYERS;
const fn i2151<'s>(a0: &'s fencepost::scenario::Shop) -> bool { <fencepost::scenario::Shop>::has_order_store(a0) }
fn i2152() where fencepost::scenario::Shop: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::seeds::parse_range as _;
fn i2154(a0: &str) -> std::option::Option<std::ops::Range<u64>> { fencepost::seeds::parse_range(a0) }
use fencepost::seeds::show_range as _;
fn i2156(a0: &std::ops::Range<u64>) -> std::string::String { fencepost::seeds::show_range(a0) }
use fencepost::serve::Listen as _;
fn i2158(it: &fencepost::serve::Listen) { match it { fencepost::serve::Listen::Hosts { 0: f0 } => { let _: *const std::net::IpAddr = f0; } _ => {} } }
fn i2159(it: &fencepost::serve::Listen) { match it { fencepost::serve::Listen::Ports { 0: f0 } => { let _: *const std::net::SocketAddr = f0; } _ => {} } }
fn i2160(it: &fencepost::serve::Listen) { use fencepost::serve::Listen as E; match it { E::Hosts { .. } | E::Ports { .. } => {} } }
fn i2161() where fencepost::serve::Listen: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::str::FromStr {}
use fencepost::serve::NoAddress as _;
fn i2163(it: &fencepost::serve::NoAddress) { match it { fencepost::serve::NoAddress::Exhausted { node: f0, first: f1 } => { let _: *const usize = f0; let _: *const std::net::SocketAddr = f1; } _ => {} } }
fn i2164(it: &fencepost::serve::NoAddress) { match it { fencepost::serve::NoAddress::Everywhere { 0: f0 } => { let _: *const std::net::IpAddr = f0; } _ => {} } }
fn i2165(_: &fencepost::serve::ServeError) { fn has<X: std::convert::From<fencepost::serve::NoAddress>>() {} has::<fencepost::serve::ServeError>() }
fn i2166() where fencepost::serve::NoAddress: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::serve::NoListen as _;
fn i2168(it: &fencepost::serve::NoListen) { match it { fencepost::serve::NoListen {  } => { } } }
fn i2169() where fencepost::serve::NoListen: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::serve::CLIENT as _;
const i2171: &str = fencepost::serve::CLIENT;
use fencepost::serve::Settings as _;
fn i2173(it: &fencepost::serve::Settings) { match it { fencepost::serve::Settings { backend: f0, seed: f1, network: f2, faults: f3, settled: f4, listen: f5, control: f6 } => { let _: *const fencepost::scenario::Backend = f0; let _: *const u64 = f1; let _: *const fencepost::scenario::NetworkSettings = f2; let _: *const fencepost_faults::Plan = f3; let _: *const std::time::Duration = f4; let _: *const fencepost::serve::Listen = f5; let _: *const std::option::Option<std::net::SocketAddr> = f6; } } }
fn i2174(a0: fencepost::scenario::Backend) -> fencepost::serve::Settings { <fencepost::serve::Settings>::new(a0) }
fn i2175(a0: &fencepost::scenario::Scenario, a1: u64) -> std::option::Option<(fencepost::serve::Settings,fencepost_faults::Plan,)> { <fencepost::serve::Settings>::of(a0, a1) }
fn i2176() where fencepost::serve::Settings: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::serve::ServeError as _;
fn i2178(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::NoServers { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i2179(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::NoAddress { 0: f0 } => { let _: *const fencepost::serve::NoAddress = f0; } _ => {} } }
fn i2180(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::Bind { address: f0, error: f1 } => { let _: *const std::net::SocketAddr = f0; let _: *const std::io::Error = f1; } _ => {} } }
fn i2181(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::System { 0: f0 } => { let _: *const std::io::Error = f0; } _ => {} } }
fn i2182(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::Run { 0: f0 } => { let _: *const fencepost::world::RunError = f0; } _ => {} } }
fn i2183() where fencepost::serve::ServeError: std::convert::From<fencepost::serve::NoAddress> + std::convert::From<fencepost::world::RunError> + std::convert::From<std::io::Error> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::serve::Serving as _;
fn i2185(it: &fencepost::serve::Serving) { match it { fencepost::serve::Serving { .. } => { } } }
fn i2186(a0: fencepost::serve::Settings, a1: std::os::unix::net::UnixStream) -> std::result::Result<fencepost::serve::Serving, fencepost::serve::ServeError> { <fencepost::serve::Serving>::bind(a0, a1) }
fn i2187<'s>(a0: &'s fencepost::serve::Serving) -> impl std::iter::Iterator<Item = (&'s str,std::net::SocketAddr,)> { <fencepost::serve::Serving>::places(a0) }
fn i2188<'s>(a0: &'s fencepost::serve::Serving) -> std::option::Option<std::net::SocketAddr> { <fencepost::serve::Serving>::control_address(a0) }
fn i2189<'s>(a0: &'s mut fencepost::serve::Serving, a1: std::os::unix::net::UnixStream) -> std::result::Result<(), fencepost::serve::ServeError> { <fencepost::serve::Serving>::add_console(a0, a1) }
fn i2190(a0: fencepost::serve::Serving, a1: &mut (dyn std::ops::FnMut(&str))) -> std::result::Result<(), fencepost::serve::ServeError> { <fencepost::serve::Serving>::run(a0, a1) }
fn i2191() where fencepost::serve::Serving: std::marker::Unpin {}
use fencepost::shrink::Shrink as _;
fn i2193(it: &fencepost::shrink::Shrink) { match it { fencepost::shrink::Shrink { .. } => { } } }
const fn i2194(a0: fencepost::scenario::Scenario, a1: u64) -> fencepost::shrink::Shrink { <fencepost::shrink::Shrink>::new(a0, a1) }
const fn i2195(a0: fencepost::shrink::Shrink, a1: fencepost::judge::ViolationKind) -> fencepost::shrink::Shrink { <fencepost::shrink::Shrink>::kind(a0, a1) }
const fn i2196(a0: fencepost::shrink::Shrink, a1: u32) -> fencepost::shrink::Shrink { <fencepost::shrink::Shrink>::most_runs(a0, a1) }
fn i2197(a0: fencepost::shrink::Shrink) -> std::result::Result<std::option::Option<fencepost::shrink::Shrunk>, fencepost::scenario::Failure> { <fencepost::shrink::Shrink>::carry_out(a0) }
fn i2198() where fencepost::shrink::Shrink: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::shrink::Shrunk as _;
fn i2200(it: &fencepost::shrink::Shrunk) { match it { fencepost::shrink::Shrunk { scenario: f0, outcome: f1, kind: f2, mechanism: f3, faults_before: f4, runs: f5, .. } => { let _: *const fencepost::scenario::Scenario = f0; let _: *const fencepost::scenario::Outcome = f1; let _: *const fencepost::judge::ViolationKind = f2; let _: *const fencepost::story::Mechanism = f3; let _: *const usize = f4; let _: *const u32 = f5; } } }
fn i2201() where fencepost::shrink::Shrunk: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::story::Ending as _;
fn i2203(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::Expired {  } => { } _ => {} } }
fn i2204(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::ExpiredEarly {  } => { } _ => {} } }
fn i2205(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::Deleted {  } => { } _ => {} } }
fn i2206(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::Evicted {  } => { } _ => {} } }
fn i2207(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::Forgotten {  } => { } _ => {} } }
fn i2208(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::NeverThere {  } => { } _ => {} } }
fn i2209(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::SessionExpired {  } => { } _ => {} } }
fn i2210(it: &fencepost::story::Ending) { match it { fencepost::story::Ending::NotEnded {  } => { } _ => {} } }
const i2211: [fencepost::story::Ending; 8] = <fencepost::story::Ending>::ALL;
const fn i2212(a0: fencepost::story::Ending) -> &'static str { <fencepost::story::Ending>::as_str(a0) }
const fn i2213(a0: fencepost::story::Ending) -> &'static str { <fencepost::story::Ending>::in_words(a0) }
fn i2214<'de>(_: &fencepost::story::Ending) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::story::Ending>() }
fn i2215() where fencepost::story::Ending: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::story::Blow as _;
fn i2217(it: &fencepost::story::Blow) { match it { fencepost::story::Blow { kind: f0, target: f1, .. } => { let _: *const fencepost_faults::FaultKind = f0; let _: *const fencepost::story::Target = f1; } } }
fn i2218() { let _ = <fencepost::story::Blow>::of; }
fn i2219<'s>(a0: &'s fencepost::story::Blow, a1: &fencepost::story::Blow) -> bool { <fencepost::story::Blow>::may_come_of(a0, a1) }
fn i2220() where fencepost::story::Blow: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::story::Role as _;
fn i2222(it: &fencepost::story::Role) { match it { fencepost::story::Role::Client {  } => { } _ => {} } }
fn i2223(it: &fencepost::story::Role) { match it { fencepost::story::Role::Server {  } => { } _ => {} } }
fn i2224(it: &fencepost::story::Role) { match it { fencepost::story::Role::Replica {  } => { } _ => {} } }
fn i2225(it: &fencepost::story::Role) { match it { fencepost::story::Role::Sentinel {  } => { } _ => {} } }
fn i2226(it: &fencepost::story::Role) { match it { fencepost::story::Role::Store {  } => { } _ => {} } }
fn i2227(it: &fencepost::story::Role) { match it { fencepost::story::Role::Other {  } => { } _ => {} } }
const fn i2228(a0: fencepost::story::Role) -> &'static str { <fencepost::story::Role>::as_str(a0) }
fn i2229() where fencepost::story::Role: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::story::Target as _;
fn i2231(it: &fencepost::story::Target) { match it { fencepost::story::Target::Node { 0: f0 } => { let _: *const fencepost::story::Role = f0; } _ => {} } }
fn i2232(it: &fencepost::story::Target) { match it { fencepost::story::Target::Link { 0: f0, 1: f1 } => { let _: *const std::vec::Vec<fencepost::story::Role> = f0; let _: *const std::vec::Vec<fencepost::story::Role> = f1; } _ => {} } }
fn i2233() where fencepost::story::Target: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::story::Mechanism as _;
fn i2235(it: &fencepost::story::Mechanism) { match it { fencepost::story::Mechanism { ending: f0, blows: f1, .. } => { let _: *const std::option::Option<fencepost::story::Ending> = f0; let _: *const std::vec::Vec<fencepost::story::Blow> = f1; } } }
fn i2236(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome, a2: fencepost::judge::ViolationKind) -> std::option::Option<fencepost::story::Mechanism> { <fencepost::story::Mechanism>::of(a0, a1, a2) }
fn i2237<'s>(a0: &'s fencepost::story::Mechanism, a1: &fencepost::story::Mechanism) -> bool { <fencepost::story::Mechanism>::may_come_of(a0, a1) }
fn i2238(_: &fencepost::hunt::Story) { fn has<X: std::convert::From<&'static fencepost::story::Mechanism>>() {} has::<fencepost::hunt::Story>() }
fn i2239() where fencepost::story::Mechanism: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history as _;
use fencepost::world::live as _;
use fencepost::world::Digest as _;
fn i2243(it: &fencepost::world::Digest) { match it { fencepost::world::Digest { 0: f0 } => { let _: *const u128 = f0; } } }
fn i2244() where fencepost::world::Digest: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::Disk as _;
fn i2246(it: &fencepost::world::Disk) { match it { fencepost::world::Disk { speed: f0, .. } => { let _: *const fencepost::world::DiskSpeed = f0; } } }
const fn i2247(a0: &fencepost_models::machine::DiskOperation) -> bool { <fencepost::world::Disk>::is_slowed(a0) }
fn i2248<'s>(a0: &'s mut fencepost::world::Disk, a1: fencepost::world::SimTime, a2: fencepost_models::machine::DiskOperation) -> fencepost::world::SimTime { <fencepost::world::Disk>::apply(a0, a1, a2) }
fn i2249<'s>(a0: &'s mut fencepost::world::Disk, a1: fencepost::world::SimTime) -> u64 { <fencepost::world::Disk>::lose_power(a0, a1) }
fn i2250<'s>(a0: &'s fencepost::world::Disk) -> fencepost_models::machine::Files { <fencepost::world::Disk>::files(a0) }
fn i2251() where fencepost::world::Disk: std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::DiskSpeed as _;
fn i2253(it: &fencepost::world::DiskSpeed) { match it { fencepost::world::DiskSpeed { write: f0, sync: f1, extra: f2 } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; } } }
fn i2254() where fencepost::world::DiskSpeed: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::Fork as _;
fn i2256(it: &fencepost::world::Fork) { match it { fencepost::world::Fork { at: f0, future: f1, kept_faults: f2, drawn: f3 } => { let _: *const fencepost::world::history::RecordId = f0; let _: *const std::num::NonZeroU64 = f1; let _: *const usize = f2; let _: *const fencepost_faults::Plan = f3; } } }
fn i2257() where fencepost::world::Fork: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::FaultOutcome as _;
fn i2259(it: &fencepost::world::FaultOutcome) { match it { fencepost::world::FaultOutcome { fault: f0, began_at: f1, fired: f2, hits: f3, .. } => { let _: *const fencepost_faults::Fault = f0; let _: *const std::option::Option<fencepost::world::SimTime> = f1; let _: *const bool = f2; let _: *const u64 = f3; } } }
fn i2260() where fencepost::world::FaultOutcome: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::UnknownNode as _;
fn i2262(it: &fencepost::world::UnknownNode) { match it { fencepost::world::UnknownNode { fault: f0, node: f1, known: f2, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; } } }
fn i2263(_: &fencepost::world::RunError) { fn has<X: std::convert::From<fencepost::world::UnknownNode>>() {} has::<fencepost::world::RunError>() }
fn i2264() where fencepost::world::UnknownNode: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::LimitReached as _;
fn i2266(it: &fencepost::world::LimitReached) { match it { fencepost::world::LimitReached::Events { limit: f0, simulated: f1 } => { let _: *const u64 = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i2267(it: &fencepost::world::LimitReached) { match it { fencepost::world::LimitReached::Simulated { limit: f0, asked: f1 } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i2268(it: &fencepost::world::LimitReached) { match it { fencepost::world::LimitReached::Memory { limit: f0, simulated: f1 } => { let _: *const u64 = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i2269<'s>(a0: &'s fencepost::world::LimitReached) -> std::string::String { <fencepost::world::LimitReached>::remedy(a0) }
fn i2270(_: &fencepost::world::RunError) { fn has<X: std::convert::From<fencepost::world::LimitReached>>() {} has::<fencepost::world::RunError>() }
fn i2271() where fencepost::world::LimitReached: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::Limits as _;
fn i2273(it: &fencepost::world::Limits) { match it { fencepost::world::Limits { events: f0, simulated: f1, memory: f2 } => { let _: *const u64 = f0; let _: *const std::time::Duration = f1; let _: *const u64 = f2; } } }
fn i2274() where fencepost::world::Limits: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::Latency as _;
fn i2276(it: &fencepost::world::Latency) { match it { fencepost::world::Latency::Fixed { 0: f0 } => { let _: *const std::time::Duration = f0; } _ => {} } }
fn i2277(it: &fencepost::world::Latency) { match it { fencepost::world::Latency::Uniform { min: f0, max: f1 } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i2278(it: &fencepost::world::Latency) { match it { fencepost::world::Latency::Exponential { min: f0, mean_rest: f1 } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; } _ => {} } }
fn i2279(it: &fencepost::world::Latency) { match it { fencepost::world::Latency::Spiky { min: f0, max: f1, spike_min: f2, spike_max: f3, one_in: f4 } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const u64 = f4; } _ => {} } }
fn i2280() where fencepost::world::Latency: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::LinkId as _;
fn i2282(it: &fencepost::world::LinkId) { match it { fencepost::world::LinkId { from: f0, to: f1 } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const fencepost_models::machine::NodeId = f1; } } }
fn i2283() where fencepost::world::LinkId: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::MAX_RETRANSMISSION_TIMEOUT as _;
const i2285: std::time::Duration = fencepost::world::MAX_RETRANSMISSION_TIMEOUT;
use fencepost::world::MAX_RETRANSMISSIONS as _;
const i2287: u8 = fencepost::world::MAX_RETRANSMISSIONS;
use fencepost::world::MAX_SYN_RETRIES as _;
const i2289: u8 = fencepost::world::MAX_SYN_RETRIES;
use fencepost::world::RETRANSMISSION_TIMEOUT as _;
const i2291: std::time::Duration = fencepost::world::RETRANSMISSION_TIMEOUT;
use fencepost::world::SYN_TIMEOUT as _;
const i2293: std::time::Duration = fencepost::world::SYN_TIMEOUT;
use fencepost::world::SimTime as _;
fn i2295(it: &fencepost::world::SimTime) { match it { fencepost::world::SimTime { .. } => { } } }
const i2296: fencepost::world::SimTime = <fencepost::world::SimTime>::ZERO;
const fn i2297(a0: u64) -> fencepost::world::SimTime { <fencepost::world::SimTime>::from_nanos(a0) }
fn i2298(a0: std::time::Duration) -> fencepost::world::SimTime { <fencepost::world::SimTime>::after(a0) }
const fn i2299(a0: fencepost::world::SimTime) -> u64 { <fencepost::world::SimTime>::as_nanos(a0) }
const fn i2300(a0: fencepost::world::SimTime) -> u64 { <fencepost::world::SimTime>::as_millis(a0) }
const fn i2301(a0: fencepost::world::SimTime) -> std::time::Duration { <fencepost::world::SimTime>::elapsed(a0) }
const fn i2302(a0: fencepost::world::SimTime, a1: u64) -> fencepost::world::SimTime { <fencepost::world::SimTime>::plus_nanos(a0, a1) }
const fn i2303(a0: fencepost::world::SimTime, a1: fencepost::world::SimTime) -> std::time::Duration { <fencepost::world::SimTime>::saturating_since(a0, a1) }
fn i2304() where fencepost::world::SimTime: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::ops::Add<std::time::Duration> {}
use fencepost::world::Run as _;
fn i2306(it: &fencepost::world::Run) { match it { fencepost::world::Run { seed: f0, history: f1, faults: f2, simulated: f3, events: f4, .. } => { let _: *const u64 = f0; let _: *const fencepost::world::history::History = f1; let _: *const std::vec::Vec<fencepost::world::FaultOutcome> = f2; let _: *const std::time::Duration = f3; let _: *const u64 = f4; } } }
fn i2307() where fencepost::world::Run: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::World as _;
fn i2309(it: &fencepost::world::World) { match it { fencepost::world::World { .. } => { } } }
fn i2310(a0: fencepost::world::World, a1: fencepost_models::machine::NodeId, a2: &mut (impl fencepost::world::live::Outside)) -> std::result::Result<(), fencepost::world::RunError> { <fencepost::world::World>::run_live(a0, a1, a2) }
fn i2311(a0: u64, a1: fencepost::world::Latency) -> fencepost::world::World { <fencepost::world::World>::new(a0, a1) }
fn i2312<'s>(a0: &'s fencepost::world::World) -> fencepost_models::machine::NodeId { <fencepost::world::World>::next_node(a0) }
fn i2313<'s, M: fencepost_models::machine::Machine + 'static>(a0: &'s mut fencepost::world::World, a1: &str, a2: impl std::ops::FnMut(fencepost_models::machine::Boot) -> M + 'static) -> fencepost_models::machine::NodeId { <fencepost::world::World>::add_server::<M>(a0, a1, a2) }
fn i2314<'s, M: fencepost_models::machine::Machine + 'static>(a0: &'s mut fencepost::world::World, a1: &str, a2: impl std::ops::FnMut(fencepost_models::machine::Boot) -> M + 'static) -> fencepost_models::machine::NodeId { <fencepost::world::World>::add_client::<M>(a0, a1, a2) }
fn i2315<'s, F: std::future::Future<Output = ()> + 'static>(a0: &'s mut fencepost::world::World, a1: &str, a2: impl std::ops::FnMut(fencepost_models::process::Host) -> F + 'static) -> fencepost_models::machine::NodeId { <fencepost::world::World>::add_foreign::<F>(a0, a1, a2) }
fn i2316<'s>(a0: &'s mut fencepost::world::World, a1: fencepost::world::LinkId, a2: fencepost::world::Latency) { <fencepost::world::World>::set_latency(a0, a1, a2) }
fn i2317<'s>(a0: &'s mut fencepost::world::World, a1: fencepost_models::machine::NodeId, a2: i64, a3: i32) { <fencepost::world::World>::set_clock(a0, a1, a2, a3) }
fn i2318<'s>(a0: &'s mut fencepost::world::World, a1: std::time::Duration, a2: std::time::Duration) { <fencepost::world::World>::set_wall_clocks(a0, a1, a2) }
fn i2319<'s>(a0: &'s mut fencepost::world::World, a1: fencepost_models::machine::NodeId, a2: fencepost::world::DiskSpeed) { <fencepost::world::World>::set_disk_speed(a0, a1, a2) }
fn i2320<'s>(a0: &'s mut fencepost::world::World, a1: fencepost_models::machine::NodeId, a2: fencepost_models::message::Message) { <fencepost::world::World>::set_failover(a0, a1, a2) }
fn i2321<'s>(a0: &'s mut fencepost::world::World, a1: fencepost_faults::Plan) { <fencepost::world::World>::inject(a0, a1) }
fn i2322<'s>(a0: &'s mut fencepost::world::World, a1: fencepost::world::Limits) { <fencepost::world::World>::set_limits(a0, a1) }
fn i2323<'s>(a0: &'s mut fencepost::world::World, a1: fencepost::world::Fork) { <fencepost::world::World>::fork(a0, a1) }
fn i2324(a0: fencepost::world::World, a1: std::time::Duration) -> std::result::Result<fencepost::world::Run, fencepost::world::RunError> { <fencepost::world::World>::run(a0, a1) }
fn i2325() where fencepost::world::World: std::marker::Unpin {}
use fencepost::world::RunError as _;
fn i2327(it: &fencepost::world::RunError) { match it { fencepost::world::RunError::UnknownNode { 0: f0 } => { let _: *const fencepost::world::UnknownNode = f0; } _ => {} } }
fn i2328(it: &fencepost::world::RunError) { match it { fencepost::world::RunError::Limit { 0: f0 } => { let _: *const fencepost::world::LimitReached = f0; } _ => {} } }
fn i2329(_: &fencepost::scenario::Failure) { fn has<X: std::convert::From<fencepost::world::RunError>>() {} has::<fencepost::scenario::Failure>() }
fn i2330(_: &fencepost::serve::ServeError) { fn has<X: std::convert::From<fencepost::world::RunError>>() {} has::<fencepost::serve::ServeError>() }
fn i2331() where fencepost::world::RunError: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost::world::LimitReached> + std::convert::From<fencepost::world::UnknownNode> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::faults::toml as _;
use fencepost::faults::Choices as _;
use fencepost::faults::Enumerator as _;
use fencepost::faults::Recorded as _;
use fencepost::faults::Recorder as _;
use fencepost::faults::show as _;
use fencepost::faults::show_signed as _;
use fencepost::faults::RandomFaults as _;
use fencepost::faults::draw_fault as _;
use fencepost::faults::Action as _;
use fencepost::faults::Fault as _;
use fencepost::faults::FaultKind as _;
use fencepost::faults::Groups as _;
use fencepost::faults::Plan as _;
use fencepost::faults::Start as _;
use fencepost::faults::Trigger as _;
use fencepost::faults::Stage as _;
use fencepost::models::list as _;
use fencepost::models::load as _;
use fencepost::models::locks as _;
use fencepost::models::machine as _;
use fencepost::models::message as _;
use fencepost::models::note as _;
use fencepost::models::process as _;
use fencepost::models::random as _;
use fencepost::models::redis as _;
use fencepost::models::shop as _;
use fencepost::models::time as _;
use fencepost::models::zookeeper as _;
#[cfg(feature = "redis")] use fencepost::own::redis::ConnectionManager as _;
#[cfg(feature = "redis")] fn i2362(it: &fencepost::own::redis::ConnectionManager) { match it { fencepost::own::redis::ConnectionManager { .. } => { } } }
#[cfg(feature = "redis")] fn i2363() where fencepost::own::redis::ConnectionManager: redis::aio::ConnectionLike + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
#[cfg(feature = "redis")] use fencepost::own::redis::Connection as _;
#[cfg(feature = "redis")] fn i2365(it: &fencepost::own::redis::Connection) { match it { fencepost::own::redis::Connection { .. } => { } } }
#[cfg(feature = "redis")] const fn i2366(a0: fencepost::own::redis::Connection, a1: std::time::Duration) -> fencepost::own::redis::Connection { <fencepost::own::redis::Connection>::with_timeout(a0, a1) }
#[cfg(feature = "redis")] fn i2367<'s>(a0: &'s fencepost::own::redis::Connection) -> bool { <fencepost::own::redis::Connection>::is_broken(a0) }
#[cfg(feature = "redis")] fn i2368() where fencepost::own::redis::Connection: redis::aio::ConnectionLike + std::clone::Clone + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::own::zookeeper::Event as _;
use fencepost::own::zookeeper::Events as _;
use fencepost::own::zookeeper::KeeperState as _;
use fencepost::own::zookeeper::Answer as _;
use fencepost::own::zookeeper::CreateMode as _;
use fencepost::own::zookeeper::ErrorCode as _;
use fencepost::own::zookeeper::EventKind as _;
use fencepost::own::zookeeper::Op as _;
use fencepost::own::zookeeper::SessionId as _;
use fencepost::own::zookeeper::Stat as _;
use fencepost::own::zookeeper::WatchedEvent as _;
use fencepost::own::zookeeper::Zxid as _;
use fencepost::own::zookeeper::ZooKeeper as _;
fn i2382(it: &fencepost::own::zookeeper::ZooKeeper) { match it { fencepost::own::zookeeper::ZooKeeper { .. } => { } } }
async fn i2383<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str, a2: impl std::convert::Into<bytes::Bytes>, a3: fencepost_models::zookeeper::protocol::CreateMode) -> std::result::Result<(std::string::String,fencepost_models::zookeeper::protocol::Stat,), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::create(a0, a1, a2, a3).await }
async fn i2384<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str, a2: std::option::Option<i32>) -> std::result::Result<(), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::delete(a0, a1, a2).await }
async fn i2385<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str, a2: bool) -> std::result::Result<std::option::Option<fencepost_models::zookeeper::protocol::Stat>, fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::exists(a0, a1, a2).await }
async fn i2386<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str, a2: bool) -> std::result::Result<(bytes::Bytes,fencepost_models::zookeeper::protocol::Stat,), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::get_data(a0, a1, a2).await }
async fn i2387<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str, a2: impl std::convert::Into<bytes::Bytes>, a3: std::option::Option<i32>) -> std::result::Result<fencepost_models::zookeeper::protocol::Stat, fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::set_data(a0, a1, a2, a3).await }
async fn i2388<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str, a2: bool) -> std::result::Result<(std::vec::Vec<std::string::String>,fencepost_models::zookeeper::protocol::Stat,), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::get_children(a0, a1, a2).await }
async fn i2389<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: std::vec::Vec<fencepost_models::zookeeper::protocol::Op>) -> std::result::Result<std::vec::Vec<std::result::Result<fencepost_models::zookeeper::protocol::Answer, fencepost_models::zookeeper::protocol::ErrorCode>>, fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::multi(a0, a1).await }
async fn i2390<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper, a1: &str) -> std::result::Result<(), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::sync(a0, a1).await }
async fn i2391<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper) -> std::result::Result<(), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost::own::zookeeper::ZooKeeper>::close(a0).await }
fn i2392<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper) { <fencepost::own::zookeeper::ZooKeeper>::give_up_session(a0) }
fn i2393<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper) -> fencepost_models::zookeeper::client::Events { <fencepost::own::zookeeper::ZooKeeper>::events(a0) }
fn i2394<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper) -> fencepost_models::zookeeper::client::KeeperState { <fencepost::own::zookeeper::ZooKeeper>::state(a0) }
fn i2395<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper) -> fencepost_models::zookeeper::protocol::SessionId { <fencepost::own::zookeeper::ZooKeeper>::session(a0) }
fn i2396<'s>(a0: &'s fencepost::own::zookeeper::ZooKeeper) -> std::time::Duration { <fencepost::own::zookeeper::ZooKeeper>::session_timeout(a0) }
fn i2397() where fencepost::own::zookeeper::ZooKeeper: std::clone::Clone + std::marker::Unpin {}
use fencepost::own::machine::NodeId as _;
use fencepost::own::machine::ConnectionId as _;
use fencepost::own::machine::TimerId as _;
use fencepost::own::machine::DiskToken as _;
use fencepost::own::machine::InputId as _;
use fencepost::own::machine::CloseReason as _;
use fencepost::own::machine::Input as _;
use fencepost::own::machine::Effect as _;
use fencepost::own::machine::DiskOperation as _;
use fencepost::own::machine::Files as _;
use fencepost::own::machine::Boot as _;
use fencepost::own::machine::Machine as _;
use fencepost::own::machine::Context as _;
use fencepost::report::html::Beside as _;
fn i2412(it: &fencepost::report::html::Beside) { match it { fencepost::report::html::Beside { outcome: f0, what: f1, notice: f2, parting: f3, replay: f4 } => { let _: *const fencepost::scenario::Outcome = f0; let _: *const std::string::String = f1; let _: *const std::option::Option<std::string::String> = f2; let _: *const std::option::Option<fencepost::counterfactual::Parting> = f3; let _: *const std::option::Option<std::string::String> = f4; } } }
fn i2413() where fencepost::report::html::Beside: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::report::html::Besides as _;
fn i2415(it: &fencepost::report::html::Besides) { match it { fencepost::report::html::Besides { fenced: f0, curve: f1 } => { let _: *const std::option::Option<fencepost::report::html::Beside> = f0; let _: *const std::option::Option<fencepost::likelihood::Curve> = f1; } } }
fn i2416(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome) -> fencepost::report::html::Besides { <fencepost::report::html::Besides>::of(a0, a1) }
fn i2417<'s>(a0: &'s fencepost::report::html::Besides, a1: &fencepost::scenario::Scenario, a2: &fencepost::scenario::Outcome, a3: std::option::Option<&str>) -> std::string::String { <fencepost::report::html::Besides>::page(a0, a1, a2, a3) }
fn i2418() where fencepost::report::html::Besides: std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::report::html::claim as _;
fn i2420(a0: &fencepost::scenario::Outcome) -> std::string::String { fencepost::report::html::claim(a0) }
use fencepost::report::html::Shown as _;
fn i2422<'a>(it: &fencepost::report::html::Shown<'a>) { match it { fencepost::report::html::Shown { scenario: f0, outcome: f1, replay: f2, beside: f3, curve: f4, notice: f5 } => { let _: *const &'a fencepost::scenario::Scenario = f0; let _: *const &'a fencepost::scenario::Outcome = f1; let _: *const std::option::Option<&'a str> = f2; let _: *const std::option::Option<&'a fencepost::report::html::Beside> = f3; let _: *const std::option::Option<&'a fencepost::likelihood::Curve> = f4; let _: *const std::option::Option<&'a str> = f5; } } }
const fn i2423<'a>(a0: &'a fencepost::scenario::Scenario, a1: &'a fencepost::scenario::Outcome) -> fencepost::report::html::Shown<'a> { <fencepost::report::html::Shown<'a>>::new(a0, a1) }
fn i2424<'a>(_: &fencepost::report::html::Shown<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::report::html::Shown<'a>>() }
fn i2425<'a>(_: &fencepost::report::html::Shown<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::report::html::Shown<'a>>() }
fn i2426<'a>(_: &fencepost::report::html::Shown<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::report::html::Shown<'a>>() }
fn i2427<'a>(_: &fencepost::report::html::Shown<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::report::html::Shown<'a>>() }
fn i2428<'a>(_: &fencepost::report::html::Shown<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost::report::html::Shown<'a>>() }
fn i2429<'a>(_: &fencepost::report::html::Shown<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::report::html::Shown<'a>>() }
use fencepost::report::html::page as _;
fn i2431(a0: &fencepost::report::html::Shown<'_>) -> std::string::String { fencepost::report::html::page(a0) }
use fencepost::world::history::RecordId as _;
fn i2433(it: &fencepost::world::history::RecordId) { match it { fencepost::world::history::RecordId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i2434() where fencepost::world::history::RecordId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::MessageId as _;
fn i2436(it: &fencepost::world::history::MessageId) { match it { fencepost::world::history::MessageId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i2437() where fencepost::world::history::MessageId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::NoteId as _;
fn i2439(it: &fencepost::world::history::NoteId) { match it { fencepost::world::history::NoteId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i2440() where fencepost::world::history::NoteId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::FaultId as _;
fn i2442(it: &fencepost::world::history::FaultId) { match it { fencepost::world::history::FaultId { 0: f0 } => { let _: *const u32 = f0; } } }
fn i2443() where fencepost::world::history::FaultId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::Record as _;
fn i2445(it: &fencepost::world::history::Record) { match it { fencepost::world::history::Record { at: f0, cause: f1, node: f2, event: f3, .. } => { let _: *const fencepost::world::SimTime = f0; let _: *const std::option::Option<fencepost::world::history::RecordId> = f1; let _: *const fencepost_models::machine::NodeId = f2; let _: *const fencepost::world::history::Event = f3; } } }
fn i2446() where fencepost::world::history::Record: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::SignedNanos as _;
fn i2448(it: &fencepost::world::history::SignedNanos) { match *it { fencepost::world::history::SignedNanos { 0: f0 } => { let _: *const i64 = &f0; } } }
fn i2449(_: &i64) { fn has<X: std::convert::From<fencepost::world::history::SignedNanos>>() {} has::<i64>() }
fn i2450() where fencepost::world::history::SignedNanos: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::LossReason as _;
fn i2452(it: &fencepost::world::history::LossReason) { match it { fencepost::world::history::LossReason::ConnectionGone {  } => { } _ => {} } }
fn i2453(it: &fencepost::world::history::LossReason) { match it { fencepost::world::history::LossReason::SenderLostPower {  } => { } _ => {} } }
fn i2454(it: &fencepost::world::history::LossReason) { match it { fencepost::world::history::LossReason::GaveUp {  } => { } _ => {} } }
fn i2455(it: &fencepost::world::history::LossReason) { match it { fencepost::world::history::LossReason::ReceiverGone {  } => { } _ => {} } }
fn i2456() where fencepost::world::history::LossReason: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::Event as _;
fn i2458(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Started { incarnation: f0 } => { let _: *const u32 = f0; } _ => {} } }
fn i2459(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Sent { 0: f0 } => { let _: *const fencepost::world::history::MessageId = f0; } _ => {} } }
fn i2460(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Delivered { 0: f0 } => { let _: *const fencepost::world::history::MessageId = f0; } _ => {} } }
fn i2461(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Waiting { 0: f0 } => { let _: *const fencepost::world::history::MessageId = f0; } _ => {} } }
fn i2462(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Blocked { 0: f0 } => { let _: *const fencepost::world::history::MessageId = f0; } _ => {} } }
fn i2463(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Held { 0: f0 } => { let _: *const fencepost::world::history::MessageId = f0; } _ => {} } }
fn i2464(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Lost { message: f0, reason: f1 } => { let _: *const fencepost::world::history::MessageId = f0; let _: *const fencepost::world::history::LossReason = f1; } _ => {} } }
fn i2465(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Connecting { connection: f0, peer: f1 } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const fencepost_models::machine::NodeId = f1; } _ => {} } }
fn i2466(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Connected { 0: f0 } => { let _: *const fencepost_models::machine::ConnectionId = f0; } _ => {} } }
fn i2467(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Accepted { 0: f0 } => { let _: *const fencepost_models::machine::ConnectionId = f0; } _ => {} } }
fn i2468(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Closed { 0: f0 } => { let _: *const fencepost_models::machine::ConnectionId = f0; } _ => {} } }
fn i2469(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::ConnectionLost { connection: f0, reason: f1 } => { let _: *const fencepost_models::machine::ConnectionId = f0; let _: *const fencepost_models::machine::CloseReason = f1; } _ => {} } }
fn i2470(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::TimerFired {  } => { } _ => {} } }
fn i2471(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::DiskDone {  } => { } _ => {} } }
fn i2472(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Noted { 0: f0 } => { let _: *const fencepost::world::history::NoteId = f0; } _ => {} } }
fn i2473(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::FaultBegan { 0: f0 } => { let _: *const fencepost::world::history::FaultId = f0; } _ => {} } }
fn i2474(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::FaultEnded { 0: f0 } => { let _: *const fencepost::world::history::FaultId = f0; } _ => {} } }
fn i2475(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Paused {  } => { } _ => {} } }
fn i2476(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Resumed {  } => { } _ => {} } }
fn i2477(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::Crashed {  } => { } _ => {} } }
fn i2478(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::PowerLost {  } => { } _ => {} } }
fn i2479(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::ClockJumped { by_nanos: f0 } => { let _: *const fencepost::world::history::SignedNanos = f0; } _ => {} } }
fn i2480(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::ClockDrifts { ppm: f0 } => { let _: *const i32 = f0; } _ => {} } }
fn i2481(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::TasksRan {  } => { } _ => {} } }
fn i2482(it: &fencepost::world::history::Event) { match it { fencepost::world::history::Event::OperatorAsked {  } => { } _ => {} } }
const fn i2483(a0: fencepost::world::history::Event) -> &'static str { <fencepost::world::history::Event>::name(a0) }
fn i2484() where fencepost::world::history::Event: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::Envelope as _;
fn i2486(it: &fencepost::world::history::Envelope) { match it { fencepost::world::history::Envelope { message: f0, from: f1, to: f2, connection: f3, sent: f4 } => { let _: *const fencepost_models::message::Message = f0; let _: *const fencepost_models::machine::NodeId = f1; let _: *const fencepost_models::machine::NodeId = f2; let _: *const fencepost_models::machine::ConnectionId = f3; let _: *const fencepost::world::history::RecordId = f4; } } }
fn i2487() where fencepost::world::history::Envelope: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::history::History as _;
fn i2489(it: &fencepost::world::history::History) { match it { fencepost::world::history::History { nodes: f0, faults: f1, .. } => { let _: *const std::vec::Vec<std::string::String> = f0; let _: *const std::vec::Vec<fencepost_faults::FaultKind> = f1; } } }
fn i2490<'s>(a0: &'s fencepost::world::history::History) -> fencepost::world::Digest { <fencepost::world::history::History>::digest(a0) }
fn i2491<'s>(a0: &'s fencepost::world::history::History, a1: &mut std::vec::Vec<u8>, a2: &fencepost::world::history::Record) { <fencepost::world::history::History>::encode_record(a0, a1, a2) }
fn i2492(a0: std::vec::Vec<std::string::String>, a1: std::vec::Vec<fencepost_faults::FaultKind>) -> fencepost::world::history::History { <fencepost::world::history::History>::new(a0, a1) }
fn i2493<'s>(a0: &'s fencepost::world::history::History) -> &'s [fencepost::world::history::Record] { <fencepost::world::history::History>::records(a0) }
fn i2494<'s>(a0: &'s fencepost::world::history::History) -> &'s [fencepost::world::history::Envelope] { <fencepost::world::history::History>::messages(a0) }
fn i2495<'s>(a0: &'s fencepost::world::history::History, a1: fencepost::world::history::MessageId) -> &'s fencepost::world::history::Envelope { <fencepost::world::history::History>::message(a0, a1) }
fn i2496<'s>(a0: &'s fencepost::world::history::History, a1: fencepost::world::history::RecordId) -> std::option::Option<&'s fencepost::world::history::Record> { <fencepost::world::history::History>::record(a0, a1) }
fn i2497<'s>(a0: &'s fencepost::world::history::History, a1: &fencepost::world::history::Record) -> std::option::Option<&'s fencepost_models::note::Note> { <fencepost::world::history::History>::note_of(a0, a1) }
fn i2498<'s>(a0: &'s fencepost::world::history::History, a1: fencepost::world::history::NoteId) -> &'s fencepost_models::note::Note { <fencepost::world::history::History>::note(a0, a1) }
fn i2499<'s>(a0: &'s fencepost::world::history::History) -> impl std::iter::Iterator<Item = (fencepost::world::history::RecordId,&'s fencepost::world::history::Record,&'s fencepost_models::note::Note,)> { <fencepost::world::history::History>::notes(a0) }
fn i2500<'s>(a0: &'s fencepost::world::history::History) -> impl std::iter::Iterator<Item = (fencepost::world::history::RecordId,&'s fencepost::world::history::Record,)> { <fencepost::world::history::History>::incidents(a0) }
fn i2501<'s>(a0: &'s fencepost::world::history::History) -> impl std::iter::Iterator<Item = (fencepost::world::history::RecordId,&'s fencepost::world::history::Record,)> { <fencepost::world::history::History>::deaths(a0) }
fn i2502<'s>(a0: &'s fencepost::world::history::History, a1: fencepost_models::machine::NodeId) -> &'s str { <fencepost::world::history::History>::name(a0, a1) }
fn i2503<'s>(a0: &'s fencepost::world::history::History, a1: fencepost_models::machine::NodeId, a2: u32) -> std::string::String { <fencepost::world::history::History>::thread_name(a0, a1, a2) }
const fn i2504<'s>(a0: &'s fencepost::world::history::History) -> u64 { <fencepost::world::history::History>::delivered(a0) }
fn i2505<'s>(a0: &'s fencepost::world::history::History) -> u64 { <fencepost::world::history::History>::memory(a0) }
fn i2506<'s>(a0: &'s fencepost::world::history::History, a1: &fencepost::world::history::Envelope) -> fencepost::world::SimTime { <fencepost::world::history::History>::sent_at(a0, a1) }
fn i2507<'s>(a0: &'s fencepost::world::history::History, a1: &fencepost::world::history::Record) -> std::option::Option<fencepost::world::history::MessageId> { <fencepost::world::history::History>::brought_by(a0, a1) }
fn i2508<'s>(a0: &'s fencepost::world::history::History, a1: &fencepost::world::history::Envelope, a2: fencepost::world::SimTime) -> std::time::Duration { <fencepost::world::history::History>::under_way(a0, a1, a2) }
fn i2509<'s>(a0: &'s fencepost::world::history::History) -> fencepost::world::SimTime { <fencepost::world::history::History>::end(a0) }
fn i2510<'s>(a0: &'s fencepost::world::history::History, a1: fencepost::world::history::FaultId) -> fencepost::world::SimTime { <fencepost::world::history::History>::slowed_until(a0, a1) }
fn i2511() where fencepost::world::history::History: std::clone::Clone + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::live::Outside as _;
fn i2513<'s, This: fencepost::world::live::Outside>(a0: &'s mut This, a1: std::option::Option<fencepost::world::SimTime>) -> std::option::Option<fencepost::world::SimTime> { This::wait(a0, a1) }
fn i2514<'s, This: fencepost::world::live::Outside>(a0: &'s mut This, a1: &fencepost::world::history::History, a2: &[fencepost::world::history::Record]) { This::hear(a0, a1, a2) }
fn i2515<'s, This: fencepost::world::live::Outside>(a0: &'s mut This, a1: &mut fencepost::world::live::Live<'_>) -> bool { This::take_turn(a0, a1) }
mod i2516 { struct Mine<X>(X); impl<X> fencepost::world::live::Outside for Mine<X> where X: Sized { fn wait(self: &mut Self, a1: std::option::Option<fencepost::world::SimTime>) -> std::option::Option<fencepost::world::SimTime> { loop {} } fn hear(self: &mut Self, a1: &fencepost::world::history::History, a2: &[fencepost::world::history::Record]) { loop {} } fn take_turn(self: &mut Self, a1: &mut fencepost::world::live::Live<'_>) -> bool { loop {} } } }
use fencepost::world::live::Live as _;
fn i2518<'w>(it: &fencepost::world::live::Live<'w>) { match it { fencepost::world::live::Live { .. } => { } } }
const i2519: usize = <fencepost::world::live::Live<'_>>::REMEMBERED;
fn i2520<'s>(a0: &'s fencepost::world::live::Live<'_>) -> fencepost::world::SimTime { <fencepost::world::live::Live<'_>>::now(a0) }
fn i2521<'s>(a0: &'s mut fencepost::world::live::Live<'_>, a1: impl std::ops::FnOnce(&mut fencepost_models::machine::Context<'_>)) { <fencepost::world::live::Live<'_>>::speak(a0, a1) }
fn i2522<'s>(a0: &'s mut fencepost::world::live::Live<'_>, a1: fencepost_models::machine::NodeId) -> fencepost::world::live::Health { <fencepost::world::live::Live<'_>>::health(a0, a1) }
fn i2523<'s>(a0: &'s mut fencepost::world::live::Live<'_>, a1: &fencepost_faults::Plan) -> std::result::Result<(), fencepost::world::UnknownNode> { <fencepost::world::live::Live<'_>>::inject(a0, a1) }
fn i2524<'s>(a0: &'s mut fencepost::world::live::Live<'_>) -> usize { <fencepost::world::live::Live<'_>>::heal(a0) }
fn i2525<'s>(a0: &'s fencepost::world::live::Live<'_>) -> impl std::iter::Iterator<Item = (&'s fencepost_faults::Fault,std::option::Option<fencepost::world::SimTime>,)> { <fencepost::world::live::Live<'_>>::faults(a0) }
fn i2526<'w>(_: &fencepost::world::live::Live<'w>) { fn has<'w, X: std::marker::Unpin>() {} has::<fencepost::world::live::Live<'w>>() }
use fencepost::world::live::Health as _;
fn i2528(it: &fencepost::world::live::Health) { match it { fencepost::world::live::Health::Up {  } => { } _ => {} } }
fn i2529(it: &fencepost::world::live::Health) { match it { fencepost::world::live::Health::Paused {  } => { } _ => {} } }
fn i2530(it: &fencepost::world::live::Health) { match it { fencepost::world::live::Health::Down {  } => { } _ => {} } }
fn i2531(it: &fencepost::world::live::Health) { match it { fencepost::world::live::Health::Dark {  } => { } _ => {} } }
fn i2532() where fencepost::world::live::Health: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::faults::toml::Document as _;
use fencepost::faults::toml::Nodes as _;
use fencepost::faults::toml::plan_from_toml as _;
use fencepost::faults::toml::read_plan as _;
use fencepost::faults::toml::Problem as _;
use fencepost::faults::toml::Problems as _;
use fencepost::faults::toml::listing as _;
use fencepost::faults::toml::near_miss as _;
use fencepost::faults::toml::quoted as _;
use fencepost::faults::toml::MAX_DURATION as _;
use fencepost::faults::toml::QuantityError as _;
use fencepost::faults::toml::parse_duration as _;
use fencepost::faults::toml::parse_size as _;
use fencepost::faults::toml::show_size as _;
use fencepost::faults::toml::Table as _;
use fencepost::faults::toml::Value as _;
use fencepost::faults::toml::duration as _;
use fencepost::faults::toml::plan_to_toml as _;
use fencepost::faults::toml::string as _;
use fencepost::faults::toml::strings as _;
use fencepost::models::list::push as _;
use fencepost::models::load::LoadSettings as _;
use fencepost::models::load::set_keys as _;
use fencepost::models::load::KEY_PREFIX as _;
use fencepost::models::locks::curator as _;
use fencepost::models::locks::jvm as _;
use fencepost::models::locks::none as _;
use fencepost::models::locks::own as _;
use fencepost::models::locks::redis as _;
use fencepost::models::locks::redisson as _;
use fencepost::models::locks::redlock as _;
use fencepost::models::locks::zookeeper as _;
use fencepost::models::locks::Lost as _;
use fencepost::models::locks::scripts as _;
use fencepost::models::locks::Grant as _;
use fencepost::models::locks::Origin as _;
use fencepost::models::locks::Lock as _;
use fencepost::models::locks::Guarded as _;
use fencepost::models::locks::Held as _;
use fencepost::models::machine::NodeId as _;
use fencepost::models::machine::ConnectionId as _;
use fencepost::models::machine::TimerId as _;
use fencepost::models::machine::DiskToken as _;
use fencepost::models::machine::InputId as _;
use fencepost::models::machine::CloseReason as _;
use fencepost::models::machine::Input as _;
use fencepost::models::machine::Effect as _;
use fencepost::models::machine::DiskOperation as _;
use fencepost::models::machine::Files as _;
use fencepost::models::machine::Boot as _;
use fencepost::models::machine::Machine as _;
use fencepost::models::machine::Context as _;
use fencepost::models::message::Message as _;
use fencepost::models::note::Name as _;
use fencepost::models::note::ReleaseOutcome as _;
use fencepost::models::note::Note as _;
use fencepost::models::process::Connection as _;
use fencepost::models::process::Host as _;
use fencepost::models::process::Sleep as _;
use fencepost::models::process::TimedOut as _;
use fencepost::models::process::BoxedFuture as _;
use fencepost::models::process::Process as _;
use fencepost::models::process::Outside as _;
use fencepost::models::process::Hosted as _;
use fencepost::models::random::Random as _;
use fencepost::models::random::OtherFuture as _;
use fencepost::models::redis::address as _;
use fencepost::models::redis::client as _;
use fencepost::models::redis::cluster as _;
use fencepost::models::redis::engine as _;
use fencepost::models::redis::keyspace as _;
use fencepost::models::redis::resp as _;
use fencepost::models::redis::sentinel as _;
use fencepost::models::redis::server as _;
use fencepost::models::redis::supervised as _;
use fencepost::models::shop::buyer as _;
use fencepost::models::shop::ids as _;
use fencepost::models::shop::orders as _;
use fencepost::models::shop::protocol as _;
use fencepost::models::shop::store as _;
use fencepost::models::shop::Fencing as _;
use fencepost::models::shop::Orders as _;
use fencepost::models::shop::ShopReply as _;
use fencepost::models::shop::ShopRequest as _;
use fencepost::models::time::Wall as _;
use fencepost::models::time::Mono as _;
use fencepost::models::time::LocalClock as _;
use fencepost::models::time::nanos as _;
use fencepost::models::zookeeper::client as _;
use fencepost::models::zookeeper::election as _;
use fencepost::models::zookeeper::jute as _;
use fencepost::models::zookeeper::protocol as _;
use fencepost::models::zookeeper::server as _;
use fencepost::models::zookeeper::tree as _;
use fencepost::models::zookeeper::txn as _;
use fencepost::models::zookeeper::EnsembleSettings as _;
use fencepost::models::zookeeper::is_path as _;
use fencepost::models::locks::curator::InterProcessMutex as _;
use fencepost::models::locks::curator::MAX_RETRIES_LIMIT as _;
use fencepost::models::locks::curator::Reaction as _;
use fencepost::models::locks::curator::OnReconnected as _;
use fencepost::models::locks::curator::CuratorSettings as _;
use fencepost::models::locks::jvm::JvmLockSettings as _;
use fencepost::models::locks::jvm::JvmLock as _;
use fencepost::models::locks::jvm::JvmThread as _;
use fencepost::models::locks::none::NoLock as _;
use fencepost::models::locks::own::OwnLock as _;
use fencepost::models::locks::own::Own as _;
use fencepost::models::locks::own::work_under as _;
use fencepost::models::locks::redis::set_nx as _;
use fencepost::models::locks::redis::set_nx_plain_del as _;
use fencepost::models::locks::redis::setnx_expire as _;
use fencepost::models::locks::redis::RedisLockSettings as _;
use fencepost::models::locks::redisson::multi as _;
use fencepost::models::locks::redisson::rlock as _;
use fencepost::models::locks::redisson::RedissonSettings as _;
use fencepost::models::locks::redlock::AskNodes as _;
use fencepost::models::locks::redlock::Clock as _;
use fencepost::models::locks::redlock::RedlockSettings as _;
use fencepost::models::locks::redlock::ReleaseAfter as _;
use fencepost::models::locks::redlock::Tokens as _;
use fencepost::models::locks::redlock::WaitFor as _;
use fencepost::models::locks::redlock::Redlock as _;
use fencepost::models::locks::zookeeper::WriteLock as _;
use fencepost::models::locks::zookeeper::Watching as _;
use fencepost::models::locks::zookeeper::OnDisconnect as _;
use fencepost::models::locks::zookeeper::Leftover as _;
use fencepost::models::locks::zookeeper::Token as _;
use fencepost::models::locks::zookeeper::ZooKeeperLockSettings as _;
use fencepost::models::redis::address::REDIS_PORT as _;
use fencepost::models::redis::address::SENTINEL_PORT as _;
use fencepost::models::redis::address::AddressBook as _;
use fencepost::models::redis::address::host as _;
use fencepost::models::redis::address::redis_port as _;
use fencepost::models::redis::address::sentinel_port as _;
use fencepost::models::redis::address::node as _;
use fencepost::models::redis::client::reshard as _;
use fencepost::models::redis::client::Address as _;
use fencepost::models::redis::client::Discovery as _;
use fencepost::models::redis::client::PubSub as _;
use fencepost::models::redis::client::Subscription as _;
use fencepost::models::redis::client::CallError as _;
use fencepost::models::redis::client::unless_refused as _;
use fencepost::models::redis::client::Script as _;
use fencepost::models::redis::client::ScriptCall as _;
use fencepost::models::redis::client::ClientSettings as _;
use fencepost::models::redis::client::Client as _;
use fencepost::models::redis::cluster::Body as _;
use fencepost::models::redis::cluster::BusMessage as _;
use fencepost::models::redis::cluster::Gossip as _;
use fencepost::models::redis::cluster::GossipEntry as _;
use fencepost::models::redis::cluster::Flags as _;
use fencepost::models::redis::cluster::NodeName as _;
use fencepost::models::redis::cluster::ClusterSettings as _;
use fencepost::models::redis::cluster::KnownNode as _;
use fencepost::models::redis::cluster::SLOTS as _;
use fencepost::models::redis::cluster::SlotSet as _;
use fencepost::models::redis::cluster::key_slot as _;
use fencepost::models::redis::engine::Data as _;
use fencepost::models::redis::engine::Change as _;
use fencepost::models::redis::engine::Engine as _;
use fencepost::models::redis::keyspace::Hash as _;
use fencepost::models::redis::keyspace::ListLimits as _;
use fencepost::models::redis::keyspace::Value as _;
use fencepost::models::redis::keyspace::Keyspace as _;
use fencepost::models::redis::resp::CommandDecoder as _;
use fencepost::models::redis::resp::encode_command as _;
use fencepost::models::redis::resp::ReplyDecoder as _;
use fencepost::models::redis::resp::Reply as _;
use fencepost::models::redis::resp::ProtocolError as _;
use fencepost::models::redis::sentinel::EVENTS as _;
use fencepost::models::redis::sentinel::SentinelSettings as _;
use fencepost::models::redis::sentinel::Sentinel as _;
use fencepost::models::redis::server::AppendFsync as _;
use fencepost::models::redis::server::EventClasses as _;
use fencepost::models::redis::server::MaxmemoryPolicy as _;
use fencepost::models::redis::server::Persistence as _;
use fencepost::models::redis::server::RedisSettings as _;
use fencepost::models::redis::server::ReplicationSettings as _;
use fencepost::models::redis::server::Server as _;
use fencepost::models::redis::supervised::Supervised as _;
use fencepost::models::shop::buyer::BuyerSettings as _;
use fencepost::models::shop::buyer::LeaseCheck as _;
use fencepost::models::shop::buyer::ShopAddress as _;
use fencepost::models::shop::buyer::buy_under as _;
use fencepost::models::shop::buyer::buy_conditionally as _;
use fencepost::models::shop::ids::OrderIds as _;
use fencepost::models::shop::orders::OrderStore as _;
use fencepost::models::shop::protocol::Fencing as _;
use fencepost::models::shop::protocol::Orders as _;
use fencepost::models::shop::protocol::ShopRequest as _;
use fencepost::models::shop::protocol::ShopReply as _;
use fencepost::models::shop::store::StoreSettings as _;
use fencepost::models::shop::store::Store as _;
use fencepost::models::shop::store::Books as _;
use fencepost::models::zookeeper::client::ClientSettings as _;
use fencepost::models::zookeeper::client::KeeperState as _;
use fencepost::models::zookeeper::client::Event as _;
use fencepost::models::zookeeper::client::Reply as _;
use fencepost::models::zookeeper::client::ZooKeeper as _;
use fencepost::models::zookeeper::client::Events as _;
use fencepost::models::zookeeper::election::PeerState as _;
use fencepost::models::zookeeper::election::Candidate as _;
use fencepost::models::zookeeper::election::Vote as _;
use fencepost::models::zookeeper::election::Notification as _;
use fencepost::models::zookeeper::jute::client as _;
use fencepost::models::zookeeper::jute::door as _;
use fencepost::models::zookeeper::jute::kind as _;
use fencepost::models::zookeeper::jute::server as _;
use fencepost::models::zookeeper::jute::BadLength as _;
use fencepost::models::zookeeper::jute::Frames as _;
use fencepost::models::zookeeper::jute::MAX_FRAME_BYTES as _;
use fencepost::models::zookeeper::jute::Asked as _;
use fencepost::models::zookeeper::jute::MARSHALLING_ERROR as _;
use fencepost::models::zookeeper::jute::UNIMPLEMENTED as _;
use fencepost::models::zookeeper::jute::RECONFIG_DISABLED as _;
use fencepost::models::zookeeper::jute::INVALID_ACL as _;
use fencepost::models::zookeeper::jute::AUTH_FAILED as _;
use fencepost::models::zookeeper::protocol::ErrorCode as _;
use fencepost::models::zookeeper::protocol::NoZxid as _;
use fencepost::models::zookeeper::protocol::Password as _;
use fencepost::models::zookeeper::protocol::Path as _;
use fencepost::models::zookeeper::protocol::ServerId as _;
use fencepost::models::zookeeper::protocol::SessionId as _;
use fencepost::models::zookeeper::protocol::Zxid as _;
use fencepost::models::zookeeper::protocol::Answer as _;
use fencepost::models::zookeeper::protocol::CreateMode as _;
use fencepost::models::zookeeper::protocol::EventKind as _;
use fencepost::models::zookeeper::protocol::Op as _;
use fencepost::models::zookeeper::protocol::SetWatches as _;
use fencepost::models::zookeeper::protocol::Stat as _;
use fencepost::models::zookeeper::protocol::WatchedEvent as _;
use fencepost::models::zookeeper::protocol::Connect as _;
use fencepost::models::zookeeper::protocol::Connected as _;
use fencepost::models::zookeeper::protocol::Forwarded as _;
use fencepost::models::zookeeper::protocol::Packet as _;
use fencepost::models::zookeeper::protocol::Quorum as _;
use fencepost::models::zookeeper::protocol::SnapshotTree as _;
use fencepost::models::zookeeper::server::Server as _;
use fencepost::models::zookeeper::tree::DataTree as _;
use fencepost::models::zookeeper::txn::Proposal as _;
use fencepost::models::zookeeper::txn::Txn as _;
use fencepost::models::locks::redis::set_nx::SetNx as _;
use fencepost::models::locks::redis::set_nx_plain_del::SetNxPlainDel as _;
use fencepost::models::locks::redis::setnx_expire::SetnxExpire as _;
use fencepost::models::locks::redisson::multi::Needs as _;
use fencepost::models::locks::redisson::multi::RedissonMultiLock as _;
use fencepost::models::locks::redisson::rlock::RLock as _;
use fencepost::models::redis::client::reshard::move_slot as _;
use fencepost::models::zookeeper::jute::client::connect as _;
use fencepost::models::zookeeper::jute::client::request as _;
use fencepost::models::zookeeper::jute::client::read_connected as _;
use fencepost::models::zookeeper::jute::client::read_xid as _;
use fencepost::models::zookeeper::jute::client::read_reply as _;
use fencepost::models::zookeeper::jute::client::read_event as _;
use fencepost::models::zookeeper::jute::door::MOST_EXPECTED as _;
use fencepost::models::zookeeper::jute::door::Next as _;
use fencepost::models::zookeeper::jute::door::Door as _;
use fencepost::models::zookeeper::jute::door::NotForClients as _;
use fencepost::models::zookeeper::jute::kind::CREATE as _;
use fencepost::models::zookeeper::jute::kind::DELETE as _;
use fencepost::models::zookeeper::jute::kind::EXISTS as _;
use fencepost::models::zookeeper::jute::kind::GET_DATA as _;
use fencepost::models::zookeeper::jute::kind::SET_DATA as _;
use fencepost::models::zookeeper::jute::kind::GET_ACL as _;
use fencepost::models::zookeeper::jute::kind::GET_CHILDREN as _;
use fencepost::models::zookeeper::jute::kind::SYNC as _;
use fencepost::models::zookeeper::jute::kind::PING as _;
use fencepost::models::zookeeper::jute::kind::GET_CHILDREN2 as _;
use fencepost::models::zookeeper::jute::kind::CHECK as _;
use fencepost::models::zookeeper::jute::kind::MULTI as _;
use fencepost::models::zookeeper::jute::kind::CREATE2 as _;
use fencepost::models::zookeeper::jute::kind::CREATE_CONTAINER as _;
use fencepost::models::zookeeper::jute::kind::AUTH as _;
use fencepost::models::zookeeper::jute::kind::SET_WATCHES as _;
use fencepost::models::zookeeper::jute::kind::SET_WATCHES2 as _;
use fencepost::models::zookeeper::jute::kind::CLOSE_SESSION as _;
use fencepost::models::zookeeper::jute::kind::ERROR as _;
use fencepost::models::zookeeper::jute::kind::of as _;
use fencepost::models::zookeeper::jute::kind::of_parts as _;
use fencepost::models::zookeeper::jute::server::read_connect as _;
use fencepost::models::zookeeper::jute::server::read_request as _;
use fencepost::models::zookeeper::jute::server::connected as _;
use fencepost::models::zookeeper::jute::server::reply as _;
use fencepost::models::zookeeper::jute::server::bare_reply as _;
use fencepost::models::zookeeper::jute::server::open_acl as _;
use fencepost::models::zookeeper::jute::server::event as _;
use fencepost_models::payload as _;
use fencepost_models::postgresql as _;
use fencepost_models::rows as _;
use fencepost_models::locks::laravel_schedule as _;
use fencepost_models::locks::lease_row as _;
use fencepost_models::locks::lock_registry as _;
use fencepost_models::locks::postgresql as _;
use fencepost_models::locks::redis_semaphore as _;
use fencepost_models::locks::rows as _;
use fencepost_models::locks::shedlock as _;
use fencepost_models::locks::ReadWrite as _;
fn i2831<L>(it: &fencepost_models::locks::ReadWrite<L>) { match it { fencepost_models::locks::ReadWrite { read: f0, write: f1, .. } => { let _: *const L = f0; let _: *const L = f1; } } }
fn i2832(a0: fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock>, a1: fencepost_models::locks::redisson::Retries) -> fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock> { <fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock>>::retrying(a0, a1) }
fn i2833(a0: fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock>, a1: fencepost_models::locks::redisson::Subscriptions) -> fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock> { <fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock>>::sharing(a0, a1) }
fn i2834<L: std::clone::Clone>(_: &fencepost_models::locks::ReadWrite<L>) { fn has<L: std::clone::Clone, X: std::clone::Clone>() {} has::<L, fencepost_models::locks::ReadWrite<L>>() }
fn i2835<L: std::fmt::Debug>(_: &fencepost_models::locks::ReadWrite<L>) { fn has<L: std::fmt::Debug, X: std::fmt::Debug>() {} has::<L, fencepost_models::locks::ReadWrite<L>>() }
fn i2836(it: &fencepost_models::locks::Grant) { match it { fencepost_models::locks::Grant { token: f0, valid_until: f1, reentered: f2, shared: f3, origin: f4, .. } => { let _: *const std::option::Option<u64> = f0; let _: *const std::option::Option<fencepost_models::time::Mono> = f1; let _: *const bool = f2; let _: *const bool = f3; let _: *const fencepost_models::locks::Origin = f4; } } }
fn i2837<'s, This: fencepost_models::locks::Lock>(a0: &'s This) -> u32 { This::permits(a0) }
async fn i2838<'s, This: fencepost_models::locks::Lock>(a0: &'s mut This, a1: &fencepost_models::process::Host, a2: std::time::Duration) -> std::option::Option<fencepost_models::locks::Grant> { This::try_acquire(a0, a1, a2).await }
fn i2839<'s, This: fencepost_models::locks::Lock>(a0: &'s This) -> std::option::Option<fencepost_models::shop::Database> { This::database(a0) }
async fn i2840<'s, L: fencepost_models::locks::Lock>(a0: &'s mut fencepost_models::locks::Guarded<L>, a1: std::option::Option<std::time::Duration>) -> std::option::Option<fencepost_models::locks::Held> { <fencepost_models::locks::Guarded<L>>::acquire_within(a0, a1).await }
fn i2841<'s, L: fencepost_models::locks::Lock>(a0: &'s fencepost_models::locks::Guarded<L>) -> u32 { <fencepost_models::locks::Guarded<L>>::permits(a0) }
use fencepost_models::machine::LOST_AND_FOUND as _;
const i2843: &str = fencepost_models::machine::LOST_AND_FOUND;
fn i2844<'s, This: fencepost_models::machine::Machine>(a0: &'s This) -> bool { This::is_finished(a0) }
use fencepost_models::message::names as _;
fn i2846(it: &fencepost_models::message::Message) { match it { fencepost_models::message::Message::Other { 0: f0 } => { let _: *const fencepost_models::payload::Payload = f0; } _ => {} } }
fn i2847<'s>(a0: &'s fencepost_models::message::Message) -> fencepost_models::message::Sort { <fencepost_models::message::Message>::sort(a0) }
fn i2848<'s>(a0: &'s fencepost_models::message::Message) -> std::borrow::Cow<'s, str> { <fencepost_models::message::Message>::word(a0) }
const fn i2849<'s>(a0: &'s fencepost_models::message::Message) -> fencepost_models::message::Readable<'s> { <fencepost_models::message::Message>::readable(a0) }
fn i2850<'s>(a0: &'s fencepost_models::message::Message) -> bool { <fencepost_models::message::Message>::is_passed_on(a0) }
fn i2851<'s, T: fencepost_models::payload::Protocol>(a0: &'s fencepost_models::message::Message) -> std::option::Option<&'s T> { <fencepost_models::message::Message>::get::<T>(a0) }
fn i2852<T: fencepost_models::payload::Protocol>(_: &fencepost_models::message::Message) { fn has<T: fencepost_models::payload::Protocol, X: std::convert::From<T>>() {} has::<T, fencepost_models::message::Message>() }
use fencepost_models::message::Sort as _;
fn i2854(it: &fencepost_models::message::Sort) { match it { fencepost_models::message::Sort::Plain {  } => { } _ => {} } }
fn i2855(it: &fencepost_models::message::Sort) { match it { fencepost_models::message::Sort::Poll {  } => { } _ => {} } }
fn i2856(it: &fencepost_models::message::Sort) { match it { fencepost_models::message::Sort::Answer {  } => { } _ => {} } }
fn i2857(it: &fencepost_models::message::Sort) { match it { fencepost_models::message::Sort::Unasked {  } => { } _ => {} } }
fn i2858(it: &fencepost_models::message::Sort) { match it { fencepost_models::message::Sort::Chatter {  } => { } _ => {} } }
fn i2859() where fencepost_models::message::Sort: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::message::Readable as _;
fn i2861<'m>(it: &fencepost_models::message::Readable<'m>) { match it { fencepost_models::message::Readable { .. } => { } } }
fn i2862<'m>(_: &fencepost_models::message::Readable<'m>) { fn has<'m, X: std::marker::Send>() {} has::<fencepost_models::message::Readable<'m>>() }
fn i2863<'m>(_: &fencepost_models::message::Readable<'m>) { fn has<'m, X: std::marker::Sync>() {} has::<fencepost_models::message::Readable<'m>>() }
fn i2864<'m>(_: &fencepost_models::message::Readable<'m>) { fn has<'m, X: std::marker::Unpin>() {} has::<fencepost_models::message::Readable<'m>>() }
fn i2865<'m>(_: &fencepost_models::message::Readable<'m>) { fn has<'m, X: std::clone::Clone>() {} has::<fencepost_models::message::Readable<'m>>() }
fn i2866<'m>(_: &fencepost_models::message::Readable<'m>) { fn has<'m, X: std::marker::Copy>() {} has::<fencepost_models::message::Readable<'m>>() }
fn i2867<'m>(_: &fencepost_models::message::Readable<'m>) { fn has<'m, X: std::fmt::Debug>() {} has::<fencepost_models::message::Readable<'m>>() }
fn i2868(_: &fencepost_models::message::Readable<'_>) { fn has<X: serde::Serialize>() {} has::<fencepost_models::message::Readable<'_>>() }
fn i2869(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Sharing { lock: f0, hold: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; } _ => {} } }
fn i2870(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Granted { lock: f0, owner: f1, shared: f2, until_ms: f3 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::Name = f1; let _: *const bool = f2; let _: *const std::option::Option<u64> = f3; } _ => {} } }
fn i2871(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Freed { lock: f0, owner: f1, cause: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::Name = f1; let _: *const fencepost_models::note::Freed = f2; } _ => {} } }
fn i2872(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Event { event: f0, detail: f1 } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i2873(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Candidate { lock: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i2874(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::BooksSeen { thread: f0, stock: f1, orders: f2, stock_by: f3, orders_by: f4 } => { let _: *const u32 = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const std::option::Option<fencepost_models::machine::InputId> = f3; let _: *const std::option::Option<fencepost_models::machine::InputId> = f4; } _ => {} } }
fn i2875(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::ReadDropped { thread: f0 } => { let _: *const u32 = f0; } _ => {} } }
fn i2876(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::JobDue { thread: f0, tick_ms: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i2877(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::JobStarted { thread: f0, tick_ms: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i2878(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::JobSkipped { thread: f0, tick_ms: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i2879(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::JobEnded { thread: f0, tick_ms: f1 } => { let _: *const u32 = f0; let _: *const u64 = f1; } _ => {} } }
fn i2880(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::Permitted { lock: f0, hold: f1, permits: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; let _: *const u32 = f2; } _ => {} } }
fn i2881(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::MemberSet { key: f0, member: f1 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::Name = f1; } _ => {} } }
fn i2882(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::MemberRemoved { key: f0, member: f1, by_score: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::Name = f1; let _: *const bool = f2; } _ => {} } }
fn i2883(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::SessionEnded { lock: f0, owner: f1, reason: f2 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::note::Name = f1; let _: *const &'static str = f2; } _ => {} } }
fn i2884(it: &fencepost_models::note::Note) { match it { fencepost_models::note::Note::PostgreSql { event: f0, peer: f1, detail: f2 } => { let _: *const &'static str = f0; let _: *const fencepost_models::machine::NodeId = f1; let _: *const std::string::String = f2; } _ => {} } }
use fencepost_models::note::Freed as _;
fn i2886(it: &fencepost_models::note::Freed) { match it { fencepost_models::note::Freed::Released {  } => { } _ => {} } }
fn i2887(it: &fencepost_models::note::Freed) { match it { fencepost_models::note::Freed::Expired {  } => { } _ => {} } }
fn i2888(it: &fencepost_models::note::Freed) { match it { fencepost_models::note::Freed::Evicted {  } => { } _ => {} } }
fn i2889(it: &fencepost_models::note::Freed) { use fencepost_models::note::Freed as E; match it { E::Released { .. } | E::Expired { .. } | E::Evicted { .. } => {} } }
fn i2890() where fencepost_models::note::Freed: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::note::SHOP_KINDS as _;
const i2892: [&str; 22] = fencepost_models::note::SHOP_KINDS;
use fencepost_models::note::NOTE_KINDS as _;
const i2894: [&str; 121] = fencepost_models::note::NOTE_KINDS;
use fencepost_models::payload::Protocol as _;
fn i2896<'s, This: fencepost_models::payload::Protocol>(a0: &'s This) -> std::borrow::Cow<'s, str> { This::name(a0) }
fn i2897<'s, This: fencepost_models::payload::Protocol>(a0: &'s This) -> fencepost_models::message::Sort { This::sort(a0) }
fn i2898<'s, This: fencepost_models::payload::Protocol>(a0: &'s This) -> usize { This::bytes(a0) }
fn i2899<'s, This: fencepost_models::payload::Protocol>(a0: &'s This) -> bool { This::is_passed_on(a0) }
mod i2900 { struct Mine<X>(X); impl<X> fencepost_models::payload::Protocol for Mine<X> where Mine<X>: std::fmt::Debug + std::cmp::PartialEq + serde::Serialize + std::marker::Send + std::marker::Sync + 'static { fn name(self: &Self) -> std::borrow::Cow<'_, str> { loop {} } } }
use fencepost_models::payload::Payload as _;
fn i2902(it: &fencepost_models::payload::Payload) { match it { fencepost_models::payload::Payload { .. } => { } } }
fn i2903<'s>(a0: &'s fencepost_models::payload::Payload) -> std::borrow::Cow<'s, str> { <fencepost_models::payload::Payload>::name(a0) }
fn i2904<'s>(a0: &'s fencepost_models::payload::Payload) -> fencepost_models::message::Sort { <fencepost_models::payload::Payload>::sort(a0) }
fn i2905<'s>(a0: &'s fencepost_models::payload::Payload) -> usize { <fencepost_models::payload::Payload>::bytes(a0) }
fn i2906() where fencepost_models::payload::Payload: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::event as _;
use fencepost_models::postgresql::Client as _;
fn i2909(it: &fencepost_models::postgresql::Client) { match it { fencepost_models::postgresql::Client { .. } => { } } }
fn i2910(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::postgresql::Timeouts) -> fencepost_models::postgresql::Client { <fencepost_models::postgresql::Client>::new(a0, a1, a2) }
async fn i2911<'s>(a0: &'s fencepost_models::postgresql::Client) -> bool { <fencepost_models::postgresql::Client>::connect(a0).await }
async fn i2912<'s>(a0: &'s fencepost_models::postgresql::Client, a1: fencepost_models::postgresql::Statement) -> std::option::Option<fencepost_models::postgresql::Reply> { <fencepost_models::postgresql::Client>::ask(a0, a1).await }
fn i2913() where fencepost_models::postgresql::Client: std::clone::Clone + std::marker::Unpin {}
use fencepost_models::postgresql::Timeouts as _;
fn i2915(it: &fencepost_models::postgresql::Timeouts) { match it { fencepost_models::postgresql::Timeouts { connect: f0, answer: f1, .. } => { let _: *const std::time::Duration = f0; let _: *const std::option::Option<std::time::Duration> = f1; } } }
fn i2916() where fencepost_models::postgresql::Timeouts: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::PoolMode as _;
fn i2918(it: &fencepost_models::postgresql::PoolMode) { match it { fencepost_models::postgresql::PoolMode::Session {  } => { } _ => {} } }
fn i2919(it: &fencepost_models::postgresql::PoolMode) { match it { fencepost_models::postgresql::PoolMode::Transaction {  } => { } _ => {} } }
fn i2920() where fencepost_models::postgresql::PoolMode: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::Pooler as _;
fn i2922(it: &fencepost_models::postgresql::Pooler) { match it { fencepost_models::postgresql::Pooler { .. } => { } } }
const fn i2923(a0: fencepost_models::postgresql::PoolMode, a1: fencepost_models::postgresql::PoolerSettings, a2: std::vec::Vec<fencepost_models::machine::NodeId>) -> fencepost_models::postgresql::Pooler { <fencepost_models::postgresql::Pooler>::new(a0, a1, a2) }
fn i2924() where fencepost_models::postgresql::Pooler: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::PoolerSettings as _;
fn i2926(it: &fencepost_models::postgresql::PoolerSettings) { match it { fencepost_models::postgresql::PoolerSettings { pool_size: f0, query_wait_timeout: f1, server_idle_timeout: f2, server_lifetime: f3, .. } => { let _: *const u16 = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; } } }
fn i2927() where fencepost_models::postgresql::PoolerSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::SERVER_LOGIN_RETRY as _;
const i2929: std::time::Duration = fencepost_models::postgresql::SERVER_LOGIN_RETRY;
use fencepost_models::postgresql::Error as _;
fn i2931(it: &fencepost_models::postgresql::Error) { match it { fencepost_models::postgresql::Error::LockNotAvailable {  } => { } _ => {} } }
fn i2932(it: &fencepost_models::postgresql::Error) { match it { fencepost_models::postgresql::Error::InFailedTransaction {  } => { } _ => {} } }
fn i2933(it: &fencepost_models::postgresql::Error) { match it { fencepost_models::postgresql::Error::IdleInTransactionSessionTimeout {  } => { } _ => {} } }
fn i2934(it: &fencepost_models::postgresql::Error) { match it { fencepost_models::postgresql::Error::IdleSessionTimeout {  } => { } _ => {} } }
fn i2935(it: &fencepost_models::postgresql::Error) { match it { fencepost_models::postgresql::Error::QueryWaitTimeout {  } => { } _ => {} } }
const fn i2936(a0: fencepost_models::postgresql::Error) -> &'static str { <fencepost_models::postgresql::Error>::code(a0) }
const fn i2937(a0: fencepost_models::postgresql::Error) -> bool { <fencepost_models::postgresql::Error>::is_fatal(a0) }
fn i2938() where fencepost_models::postgresql::Error: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::IfTaken as _;
fn i2940(it: &fencepost_models::postgresql::IfTaken) { match it { fencepost_models::postgresql::IfTaken::Wait {  } => { } _ => {} } }
fn i2941(it: &fencepost_models::postgresql::IfTaken) { match it { fencepost_models::postgresql::IfTaken::Skip {  } => { } _ => {} } }
fn i2942(it: &fencepost_models::postgresql::IfTaken) { match it { fencepost_models::postgresql::IfTaken::Fail {  } => { } _ => {} } }
fn i2943(it: &fencepost_models::postgresql::IfTaken) { use fencepost_models::postgresql::IfTaken as E; match it { E::Wait { .. } | E::Skip { .. } | E::Fail { .. } => {} } }
fn i2944() where fencepost_models::postgresql::IfTaken: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::LockKind as _;
fn i2946(it: &fencepost_models::postgresql::LockKind) { match it { fencepost_models::postgresql::LockKind::Advisory {  } => { } _ => {} } }
fn i2947(it: &fencepost_models::postgresql::LockKind) { match it { fencepost_models::postgresql::LockKind::AdvisoryXact {  } => { } _ => {} } }
fn i2948(it: &fencepost_models::postgresql::LockKind) { match it { fencepost_models::postgresql::LockKind::Row {  } => { } _ => {} } }
const fn i2949(a0: fencepost_models::postgresql::LockKind) -> bool { <fencepost_models::postgresql::LockKind>::is_of_transaction(a0) }
fn i2950() where fencepost_models::postgresql::LockKind: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::Promote as _;
fn i2952(it: &fencepost_models::postgresql::Promote) { match it { fencepost_models::postgresql::Promote {  } => { } } }
fn i2953() where fencepost_models::postgresql::Promote: fencepost_models::payload::Protocol + serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::Query as _;
fn i2955(it: &fencepost_models::postgresql::Query) { match it { fencepost_models::postgresql::Query { .. } => { } } }
fn i2956() where fencepost_models::postgresql::Query: fencepost_models::payload::Protocol + serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::convert::From<fencepost_models::postgresql::Statement> + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::Reply as _;
fn i2958(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Ready {  } => { } _ => {} } }
fn i2959(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::InRecovery {  } => { } _ => {} } }
fn i2960(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Begun {  } => { } _ => {} } }
fn i2961(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Committed {  } => { } _ => {} } }
fn i2962(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::RolledBack {  } => { } _ => {} } }
fn i2963(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Updated {  } => { } _ => {} } }
fn i2964(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Number { 0: f0 } => { let _: *const u64 = f0; } _ => {} } }
fn i2965(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::NoRow {  } => { } _ => {} } }
fn i2966(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Unlocked { 0: f0 } => { let _: *const bool = f0; } _ => {} } }
fn i2967(it: &fencepost_models::postgresql::Reply) { match it { fencepost_models::postgresql::Reply::Error { 0: f0 } => { let _: *const fencepost_models::postgresql::Error = f0; } _ => {} } }
fn i2968() where fencepost_models::postgresql::Reply: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::STOCK_ROW as _;
const i2970: fencepost_models::note::Name = fencepost_models::postgresql::STOCK_ROW;
use fencepost_models::postgresql::Statement as _;
fn i2972(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Startup {  } => { } _ => {} } }
fn i2973(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Begin {  } => { } _ => {} } }
fn i2974(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Commit {  } => { } _ => {} } }
fn i2975(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Rollback {  } => { } _ => {} } }
fn i2976(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Lock { name: f0, kind: f1, if_taken: f2, timeout: f3 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::postgresql::LockKind = f1; let _: *const fencepost_models::postgresql::IfTaken = f2; let _: *const std::option::Option<std::time::Duration> = f3; } _ => {} } }
fn i2977(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Unlock { name: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i2978(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::DiscardAll {  } => { } _ => {} } }
fn i2979(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Read {  } => { } _ => {} } }
fn i2980(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::Write { order: f0, stock: f1 } => { let _: *const u64 = f0; let _: *const u64 = f1; } _ => {} } }
fn i2981(it: &fencepost_models::postgresql::Statement) { match it { fencepost_models::postgresql::Statement::CountOrders {  } => { } _ => {} } }
fn i2982(_: &fencepost_models::postgresql::Query) { fn has<X: std::convert::From<fencepost_models::postgresql::Statement>>() {} has::<fencepost_models::postgresql::Query>() }
fn i2983() where fencepost_models::postgresql::Statement: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::Cluster as _;
fn i2985(it: &fencepost_models::postgresql::Cluster) { match it { fencepost_models::postgresql::Cluster { .. } => { } } }
fn i2986(a0: &[fencepost_models::machine::NodeId], a1: fencepost_models::postgresql::ServerSettings, a2: std::option::Option<fencepost_models::postgresql::Stock>) -> fencepost_models::postgresql::Cluster { <fencepost_models::postgresql::Cluster>::new(a0, a1, a2) }
fn i2987() where fencepost_models::postgresql::Cluster: std::clone::Clone + std::fmt::Debug + std::marker::Unpin {}
use fencepost_models::postgresql::Server as _;
fn i2989(it: &fencepost_models::postgresql::Server) { match it { fencepost_models::postgresql::Server { .. } => { } } }
fn i2990(a0: &fencepost_models::machine::Boot, a1: fencepost_models::postgresql::Cluster) -> fencepost_models::postgresql::Server { <fencepost_models::postgresql::Server>::new(a0, a1) }
fn i2991() where fencepost_models::postgresql::Server: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Unpin {}
use fencepost_models::postgresql::ServerSettings as _;
fn i2993(it: &fencepost_models::postgresql::ServerSettings) { match it { fencepost_models::postgresql::ServerSettings { lock_timeout: f0, idle_in_transaction_session_timeout: f1, idle_session_timeout: f2, synchronous_standbys: f3, .. } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const u16 = f3; } } }
fn i2994() where fencepost_models::postgresql::ServerSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::Stock as _;
fn i2996(it: &fencepost_models::postgresql::Stock) { match it { fencepost_models::postgresql::Stock { pieces: f0, orders: f1 } => { let _: *const u64 = f0; let _: *const fencepost_models::shop::Orders = f1; } } }
fn i2997() where fencepost_models::postgresql::Stock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::postgresql::WAL_RETRIEVE_RETRY_INTERVAL as _;
const i2999: std::time::Duration = fencepost_models::postgresql::WAL_RETRIEVE_RETRY_INTERVAL;
use fencepost_models::redis::Feature as _;
fn i3001(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::SetIfEqual {  } => { } _ => {} } }
fn i3002(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::SetIfNotEqual {  } => { } _ => {} } }
fn i3003(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::Delex {  } => { } _ => {} } }
fn i3004(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::Delifeq {  } => { } _ => {} } }
fn i3005(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::WaitAof {  } => { } _ => {} } }
fn i3006(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::WaitsForOwnWrites {  } => { } _ => {} } }
fn i3007(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::SyncsByMilliseconds {  } => { } _ => {} } }
fn i3008(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::ClientSetInfo {  } => { } _ => {} } }
fn i3009(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::NamesValkey {  } => { } _ => {} } }
fn i3010(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::CountsReportsAtOnce {  } => { } _ => {} } }
fn i3011(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::ElectsInTurn {  } => { } _ => {} } }
fn i3012(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::ElectsAgainSooner {  } => { } _ => {} } }
fn i3013(it: &fencepost_models::redis::Feature) { match it { fencepost_models::redis::Feature::ElectsAtOnce {  } => { } _ => {} } }
const i3014: &'static [fencepost_models::redis::Feature] = <fencepost_models::redis::Feature>::ALL;
const fn i3015(a0: fencepost_models::redis::Feature) -> &'static str { <fencepost_models::redis::Feature>::text(a0) }
const fn i3016(a0: fencepost_models::redis::Feature) -> &'static str { <fencepost_models::redis::Feature>::source(a0) }
fn i3017() where fencepost_models::redis::Feature: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::Installation as _;
fn i3019(it: &fencepost_models::redis::Installation) { match it { fencepost_models::redis::Installation { release: f0, save: f1, .. } => { let _: *const fencepost_models::redis::Release = f0; let _: *const std::option::Option<fencepost_models::redis::SavePoints> = f1; } } }
fn i3020(a0: fencepost_models::redis::Release) -> fencepost_models::redis::Installation { <fencepost_models::redis::Installation>::of(a0) }
fn i3021() where fencepost_models::redis::Installation: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::SavePoints as _;
fn i3023(it: &fencepost_models::redis::SavePoints) { match it { fencepost_models::redis::SavePoints { .. } => { } } }
const i3024: fencepost_models::redis::SavePoints = <fencepost_models::redis::SavePoints>::NONE;
fn i3025(a0: &str) -> std::option::Option<fencepost_models::redis::SavePoints> { <fencepost_models::redis::SavePoints>::parse(a0) }
fn i3026() where fencepost_models::redis::SavePoints: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::redis::Release as _;
fn i3028(it: &fencepost_models::redis::Release) { match it { fencepost_models::redis::Release::Redis70 {  } => { } _ => {} } }
fn i3029(it: &fencepost_models::redis::Release) { match it { fencepost_models::redis::Release::Redis72 {  } => { } _ => {} } }
fn i3030(it: &fencepost_models::redis::Release) { match it { fencepost_models::redis::Release::Redis82 {  } => { } _ => {} } }
fn i3031(it: &fencepost_models::redis::Release) { match it { fencepost_models::redis::Release::Redis84 {  } => { } _ => {} } }
fn i3032(it: &fencepost_models::redis::Release) { match it { fencepost_models::redis::Release::Valkey8 {  } => { } _ => {} } }
fn i3033(it: &fencepost_models::redis::Release) { match it { fencepost_models::redis::Release::Valkey9 {  } => { } _ => {} } }
const fn i3034(a0: fencepost_models::redis::Release, a1: fencepost_models::redis::Feature) -> bool { <fencepost_models::redis::Release>::has(a0, a1) }
const i3035: &'static [(&'static str,fencepost_models::redis::Release,)] = <fencepost_models::redis::Release>::ALL;
const fn i3036(a0: fencepost_models::redis::Release) -> &'static str { <fencepost_models::redis::Release>::as_str(a0) }
const i3037: fencepost_models::redis::Release = <fencepost_models::redis::Release>::CURRENT;
const fn i3038(a0: fencepost_models::redis::Release) -> &'static str { <fencepost_models::redis::Release>::version(a0) }
const fn i3039(a0: fencepost_models::redis::Release) -> &'static str { <fencepost_models::redis::Release>::product(a0) }
fn i3040() where fencepost_models::redis::Release: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::RowsSettings as _;
fn i3042(it: &fencepost_models::rows::RowsSettings) { match it { fencepost_models::rows::RowsSettings { synchronous_commit: f0 } => { let _: *const bool = f0; } } }
fn i3043() where fencepost_models::rows::RowsSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Server as _;
fn i3045(it: &fencepost_models::rows::Server) { match it { fencepost_models::rows::Server { .. } => { } } }
fn i3046(a0: fencepost_models::machine::Boot, a1: fencepost_models::rows::RowsSettings) -> fencepost_models::rows::Server { <fencepost_models::rows::Server>::new(a0, a1) }
fn i3047() where fencepost_models::rows::Server: fencepost_models::machine::Machine + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Answer as _;
fn i3049(it: &fencepost_models::rows::Answer) { match it { fencepost_models::rows::Answer { row: f0 } => { let _: *const std::option::Option<fencepost_models::rows::Row> = f0; } } }
fn i3050() where fencepost_models::rows::Answer: fencepost_models::payload::Protocol + serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Change as _;
fn i3052(it: &fencepost_models::rows::Change) { match it { fencepost_models::rows::Change { row: f0, now: f1, set: f2, conditions: f3 } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::rows::Now = f1; let _: *const std::vec::Vec<fencepost_models::rows::Set> = f2; let _: *const std::vec::Vec<fencepost_models::rows::Condition> = f3; } } }
fn i3053() where fencepost_models::rows::Change: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Condition as _;
fn i3055(it: &fencepost_models::rows::Condition) { match it { fencepost_models::rows::Condition::OwnerIs { 0: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i3056(it: &fencepost_models::rows::Condition) { match it { fencepost_models::rows::Condition::IsOver {  } => { } _ => {} } }
fn i3057(it: &fencepost_models::rows::Condition) { match it { fencepost_models::rows::Condition::Lasts {  } => { } _ => {} } }
fn i3058() where fencepost_models::rows::Condition: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Now as _;
fn i3060(it: &fencepost_models::rows::Now) { match it { fencepost_models::rows::Now::Server {  } => { } _ => {} } }
fn i3061(it: &fencepost_models::rows::Now) { match it { fencepost_models::rows::Now::Client { 0: f0 } => { let _: *const fencepost_models::time::Wall = f0; } _ => {} } }
fn i3062(it: &fencepost_models::rows::Now) { use fencepost_models::rows::Now as E; match it { E::Server { .. } | E::Client { .. } => {} } }
fn i3063() where fencepost_models::rows::Now: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Request as _;
fn i3065(it: &fencepost_models::rows::Request) { match it { fencepost_models::rows::Request::Update { 0: f0 } => { let _: *const fencepost_models::rows::Change = f0; } _ => {} } }
fn i3066(it: &fencepost_models::rows::Request) { match it { fencepost_models::rows::Request::Insert { 0: f0 } => { let _: *const fencepost_models::rows::Change = f0; } _ => {} } }
const fn i3067<'s>(a0: &'s fencepost_models::rows::Request) -> &'s fencepost_models::rows::Change { <fencepost_models::rows::Request>::change(a0) }
fn i3068<'s>(a0: &'s fencepost_models::rows::Request, a1: std::option::Option<&fencepost_models::rows::Row>, a2: fencepost_models::time::Wall) -> std::option::Option<fencepost_models::rows::Row> { <fencepost_models::rows::Request>::carry_out(a0, a1, a2) }
fn i3069() where fencepost_models::rows::Request: fencepost_models::payload::Protocol + serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Row as _;
fn i3071(it: &fencepost_models::rows::Row) { match it { fencepost_models::rows::Row { owner: f0, until: f1, version: f2, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::time::Wall = f1; let _: *const u64 = f2; } } }
fn i3072() where fencepost_models::rows::Row: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::rows::Set as _;
fn i3074(it: &fencepost_models::rows::Set) { match it { fencepost_models::rows::Set::Owner { 0: f0 } => { let _: *const fencepost_models::note::Name = f0; } _ => {} } }
fn i3075(it: &fencepost_models::rows::Set) { match it { fencepost_models::rows::Set::Until { 0: f0 } => { let _: *const std::time::Duration = f0; } _ => {} } }
fn i3076(it: &fencepost_models::rows::Set) { match it { fencepost_models::rows::Set::NextVersion {  } => { } _ => {} } }
fn i3077(it: &fencepost_models::rows::Set) { match it { fencepost_models::rows::Set::Sooner { 0: f0 } => { let _: *const std::time::Duration = f0; } _ => {} } }
fn i3078() where fencepost_models::rows::Set: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::conversion as _;
use fencepost_models::shop::job as _;
use fencepost_models::shop::leader as _;
use fencepost_models::shop::reader as _;
use fencepost_models::shop::Database as _;
fn i3084(it: &fencepost_models::shop::Database) { match it { fencepost_models::shop::Database { .. } => { } } }
fn i3085() where fencepost_models::shop::Database: std::clone::Clone + std::marker::Unpin {}
use fencepost_models::shop::Commit as _;
fn i3087(it: &fencepost_models::shop::Commit) { match it { fencepost_models::shop::Commit::UnderLock {  } => { } _ => {} } }
fn i3088(it: &fencepost_models::shop::Commit) { match it { fencepost_models::shop::Commit::AfterRelease {  } => { } _ => {} } }
fn i3089(it: &fencepost_models::shop::Commit) { use fencepost_models::shop::Commit as E; match it { E::UnderLock { .. } | E::AfterRelease { .. } => {} } }
const i3090: &'static [(&'static str,fencepost_models::shop::Commit,)] = <fencepost_models::shop::Commit>::ALL;
const fn i3091(a0: fencepost_models::shop::Commit) -> &'static str { <fencepost_models::shop::Commit>::as_str(a0) }
fn i3092() where fencepost_models::shop::Commit: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::Conversion as _;
fn i3094(it: &fencepost_models::shop::Conversion) { match it { fencepost_models::shop::Conversion::None {  } => { } _ => {} } }
fn i3095(it: &fencepost_models::shop::Conversion) { match it { fencepost_models::shop::Conversion::Upgrade {  } => { } _ => {} } }
fn i3096(it: &fencepost_models::shop::Conversion) { match it { fencepost_models::shop::Conversion::Downgrade {  } => { } _ => {} } }
fn i3097(it: &fencepost_models::shop::Conversion) { use fencepost_models::shop::Conversion as E; match it { E::None { .. } | E::Upgrade { .. } | E::Downgrade { .. } => {} } }
const i3098: &'static [(&'static str,fencepost_models::shop::Conversion,)] = <fencepost_models::shop::Conversion>::ALL;
const fn i3099(a0: fencepost_models::shop::Conversion) -> &'static str { <fencepost_models::shop::Conversion>::as_str(a0) }
fn i3100() where fencepost_models::shop::Conversion: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::LockUse as _;
fn i3102(it: &fencepost_models::shop::LockUse) { match it { fencepost_models::shop::LockUse { try_for: f0, redisson: f1, set_nx_on_extend: f2, without_lock: f3, commit: f4, second_lock: f5, conversion: f6, session_end: f7, job: f8, subscriptions: f9, .. } => { let _: *const std::option::Option<std::time::Duration> = f0; let _: *const fencepost_models::locks::redisson::RedissonOptions = f1; let _: *const bool = f2; let _: *const fencepost_models::shop::WithoutLock = f3; let _: *const fencepost_models::shop::Commit = f4; let _: *const fencepost_models::shop::SecondLock = f5; let _: *const fencepost_models::shop::Conversion = f6; let _: *const fencepost_models::zookeeper::client::SessionEnd = f7; let _: *const std::option::Option<fencepost_models::shop::Schedule> = f8; let _: *const fencepost_models::locks::redisson::Subscriptions = f9; } } }
fn i3103() where fencepost_models::shop::LockUse: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::SecondLock as _;
fn i3105(it: &fencepost_models::shop::SecondLock) { match it { fencepost_models::shop::SecondLock::None {  } => { } _ => {} } }
fn i3106(it: &fencepost_models::shop::SecondLock) { match it { fencepost_models::shop::SecondLock::SameOrder {  } => { } _ => {} } }
fn i3107(it: &fencepost_models::shop::SecondLock) { match it { fencepost_models::shop::SecondLock::OppositeOrder {  } => { } _ => {} } }
fn i3108(it: &fencepost_models::shop::SecondLock) { use fencepost_models::shop::SecondLock as E; match it { E::None { .. } | E::SameOrder { .. } | E::OppositeOrder { .. } => {} } }
const i3109: &'static [(&'static str,fencepost_models::shop::SecondLock,)] = <fencepost_models::shop::SecondLock>::ALL;
const fn i3110(a0: fencepost_models::shop::SecondLock) -> &'static str { <fencepost_models::shop::SecondLock>::as_str(a0) }
fn i3111() where fencepost_models::shop::SecondLock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::WithoutLock as _;
fn i3113(it: &fencepost_models::shop::WithoutLock) { match it { fencepost_models::shop::WithoutLock::Leaves {  } => { } _ => {} } }
fn i3114(it: &fencepost_models::shop::WithoutLock) { match it { fencepost_models::shop::WithoutLock::GoesOn {  } => { } _ => {} } }
fn i3115(it: &fencepost_models::shop::WithoutLock) { use fencepost_models::shop::WithoutLock as E; match it { E::Leaves { .. } | E::GoesOn { .. } => {} } }
const i3116: &'static [(&'static str,fencepost_models::shop::WithoutLock,)] = <fencepost_models::shop::WithoutLock>::ALL;
const fn i3117(a0: fencepost_models::shop::WithoutLock) -> &'static str { <fencepost_models::shop::WithoutLock>::as_str(a0) }
fn i3118() where fencepost_models::shop::WithoutLock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3119(a0: &fencepost_models::message::Message) -> std::option::Option<fencepost_models::shop::ShopRequest> { <fencepost_models::shop::ShopRequest>::of(a0) }
use fencepost_models::shop::Schedule as _;
fn i3121(it: &fencepost_models::shop::Schedule) { match it { fencepost_models::shop::Schedule { every: f0, scheduler: f1, .. } => { let _: *const std::time::Duration = f0; let _: *const fencepost_models::shop::Scheduler = f1; } } }
fn i3122() where fencepost_models::shop::Schedule: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::Scheduler as _;
fn i3124(it: &fencepost_models::shop::Scheduler) { match it { fencepost_models::shop::Scheduler::Spring {  } => { } _ => {} } }
fn i3125(it: &fencepost_models::shop::Scheduler) { match it { fencepost_models::shop::Scheduler::Laravel {  } => { } _ => {} } }
fn i3126(it: &fencepost_models::shop::Scheduler) { use fencepost_models::shop::Scheduler as E; match it { E::Spring { .. } | E::Laravel { .. } => {} } }
const i3127: &'static [(&'static str,fencepost_models::shop::Scheduler,)] = <fencepost_models::shop::Scheduler>::ALL;
const fn i3128(a0: fencepost_models::shop::Scheduler) -> &'static str { <fencepost_models::shop::Scheduler>::as_str(a0) }
fn i3129() where fencepost_models::shop::Scheduler: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::Release as _;
fn i3131(it: &fencepost_models::zookeeper::Release) { match it { fencepost_models::zookeeper::Release::ZooKeeper38 {  } => { } _ => {} } }
fn i3132(it: &fencepost_models::zookeeper::Release) { match it { fencepost_models::zookeeper::Release::ZooKeeper39 {  } => { } _ => {} } }
const i3133: &'static [(&'static str,fencepost_models::zookeeper::Release,)] = <fencepost_models::zookeeper::Release>::ALL;
const fn i3134(a0: fencepost_models::zookeeper::Release) -> &'static str { <fencepost_models::zookeeper::Release>::as_str(a0) }
const i3135: fencepost_models::zookeeper::Release = <fencepost_models::zookeeper::Release>::CURRENT;
const fn i3136(a0: fencepost_models::zookeeper::Release) -> &'static str { <fencepost_models::zookeeper::Release>::product(a0) }
fn i3137() where fencepost_models::zookeeper::Release: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::curator::LatchVersion as _;
fn i3139(it: &fencepost_models::locks::curator::LatchVersion) { match it { fencepost_models::locks::curator::LatchVersion::V5_4 {  } => { } _ => {} } }
fn i3140(it: &fencepost_models::locks::curator::LatchVersion) { match it { fencepost_models::locks::curator::LatchVersion::V5_7 {  } => { } _ => {} } }
fn i3141(it: &fencepost_models::locks::curator::LatchVersion) { match it { fencepost_models::locks::curator::LatchVersion::V5_8 {  } => { } _ => {} } }
const i3142: &'static [(&'static str,fencepost_models::locks::curator::LatchVersion,)] = <fencepost_models::locks::curator::LatchVersion>::ALL;
const fn i3143(a0: fencepost_models::locks::curator::LatchVersion) -> &'static str { <fencepost_models::locks::curator::LatchVersion>::as_str(a0) }
fn i3144() where fencepost_models::locks::curator::LatchVersion: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::curator::LeaderLatch as _;
fn i3146(it: &fencepost_models::locks::curator::LeaderLatch) { match it { fencepost_models::locks::curator::LeaderLatch { .. } => { } } }
fn i3147(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::curator::LeaderLatchSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::curator::LeaderLatch { <fencepost_models::locks::curator::LeaderLatch>::new(a0, a1, a2, a3) }
fn i3148() where fencepost_models::locks::curator::LeaderLatch: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::curator::LeaderLatchSettings as _;
fn i3150(it: &fencepost_models::locks::curator::LeaderLatchSettings) { match it { fencepost_models::locks::curator::LeaderLatchSettings { path: f0, session_timeout: f1, connection_timeout: f2, retry_base: f3, max_retries: f4, on_suspended: f5, version: f6, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const u32 = f4; let _: *const fencepost_models::locks::curator::Reaction = f5; let _: *const fencepost_models::locks::curator::LatchVersion = f6; } } }
fn i3151() where fencepost_models::locks::curator::LeaderLatchSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3152(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: &fencepost_models::locks::curator::CuratorSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::curator::InterProcessMutex { <fencepost_models::locks::curator::InterProcessMutex>::with_session_end(a0, a1, a2, a3) }
fn i3153(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: &fencepost_models::locks::curator::CuratorReadWriteSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::ReadWrite<fencepost_models::locks::curator::InterProcessMutex> { <fencepost_models::locks::curator::InterProcessMutex>::read_write(a0, a1, a2, a3) }
use fencepost_models::locks::curator::LeaderSelector as _;
fn i3155(it: &fencepost_models::locks::curator::LeaderSelector) { match it { fencepost_models::locks::curator::LeaderSelector { .. } => { } } }
fn i3156(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: &fencepost_models::locks::curator::LeaderSelectorSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::curator::LeaderSelector { <fencepost_models::locks::curator::LeaderSelector>::new(a0, a1, a2, a3) }
fn i3157() where fencepost_models::locks::curator::LeaderSelector: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::curator::LeaderSelectorSettings as _;
fn i3159(it: &fencepost_models::locks::curator::LeaderSelectorSettings) { match it { fencepost_models::locks::curator::LeaderSelectorSettings { mutex: f0, turn: f1, auto_requeue: f2, .. } => { let _: *const fencepost_models::locks::curator::CuratorSettings = f0; let _: *const std::time::Duration = f1; let _: *const bool = f2; } } }
fn i3160() where fencepost_models::locks::curator::LeaderSelectorSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::curator::CuratorSemaphoreSettings as _;
fn i3162(it: &fencepost_models::locks::curator::CuratorSemaphoreSettings) { match it { fencepost_models::locks::curator::CuratorSemaphoreSettings { permits: f0, client: f1, .. } => { let _: *const u32 = f0; let _: *const fencepost_models::locks::curator::CuratorSettings = f1; } } }
fn i3163() where fencepost_models::locks::curator::CuratorSemaphoreSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::curator::InterProcessSemaphoreV2 as _;
fn i3165(it: &fencepost_models::locks::curator::InterProcessSemaphoreV2) { match it { fencepost_models::locks::curator::InterProcessSemaphoreV2 { .. } => { } } }
fn i3166(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: &fencepost_models::locks::curator::CuratorSemaphoreSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::curator::InterProcessSemaphoreV2 { <fencepost_models::locks::curator::InterProcessSemaphoreV2>::new(a0, a1, a2, a3) }
fn i3167() where fencepost_models::locks::curator::InterProcessSemaphoreV2: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::curator::CuratorReadWriteSettings as _;
fn i3169(it: &fencepost_models::locks::curator::CuratorReadWriteSettings) { match it { fencepost_models::locks::curator::CuratorReadWriteSettings { lock: f0, keeps_place: f1, .. } => { let _: *const fencepost_models::locks::curator::CuratorSettings = f0; let _: *const bool = f1; } } }
fn i3170() where fencepost_models::locks::curator::CuratorReadWriteSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::laravel_schedule::LaravelScheduleSettings as _;
fn i3172(it: &fencepost_models::locks::laravel_schedule::LaravelScheduleSettings) { match it { fencepost_models::locks::laravel_schedule::LaravelScheduleSettings { key: f0, without_overlapping: f1, on_one_server: f2, probe: f3, timeout: f4, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const bool = f2; let _: *const fencepost_models::locks::laravel_schedule::Probe = f3; let _: *const std::time::Duration = f4; } } }
const i3173: std::time::Duration = <fencepost_models::locks::laravel_schedule::LaravelScheduleSettings>::OVERLAPS;
const fn i3174<'s>(a0: &'s fencepost_models::locks::laravel_schedule::LaravelScheduleSettings) -> std::option::Option<std::time::Duration> { <fencepost_models::locks::laravel_schedule::LaravelScheduleSettings>::lease(a0) }
fn i3175() where fencepost_models::locks::laravel_schedule::LaravelScheduleSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::laravel_schedule::Probe as _;
fn i3177(it: &fencepost_models::locks::laravel_schedule::Probe) { match it { fencepost_models::locks::laravel_schedule::Probe::Takes {  } => { } _ => {} } }
fn i3178(it: &fencepost_models::locks::laravel_schedule::Probe) { match it { fencepost_models::locks::laravel_schedule::Probe::Reads {  } => { } _ => {} } }
fn i3179(it: &fencepost_models::locks::laravel_schedule::Probe) { use fencepost_models::locks::laravel_schedule::Probe as E; match it { E::Takes { .. } | E::Reads { .. } => {} } }
const i3180: &'static [(&'static str,fencepost_models::locks::laravel_schedule::Probe,)] = <fencepost_models::locks::laravel_schedule::Probe>::ALL;
const fn i3181(a0: fencepost_models::locks::laravel_schedule::Probe) -> &'static str { <fencepost_models::locks::laravel_schedule::Probe>::as_str(a0) }
fn i3182() where fencepost_models::locks::laravel_schedule::Probe: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::laravel_schedule::LaravelSchedule as _;
fn i3184(it: &fencepost_models::locks::laravel_schedule::LaravelSchedule) { match it { fencepost_models::locks::laravel_schedule::LaravelSchedule { .. } => { } } }
fn i3185(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::laravel_schedule::LaravelScheduleSettings) -> fencepost_models::locks::laravel_schedule::LaravelSchedule { <fencepost_models::locks::laravel_schedule::LaravelSchedule>::new(a0, a1, a2) }
fn i3186() where fencepost_models::locks::laravel_schedule::LaravelSchedule: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::lease_row::Clock as _;
fn i3188(it: &fencepost_models::locks::lease_row::Clock) { match it { fencepost_models::locks::lease_row::Clock::Server {  } => { } _ => {} } }
fn i3189(it: &fencepost_models::locks::lease_row::Clock) { match it { fencepost_models::locks::lease_row::Clock::Client {  } => { } _ => {} } }
fn i3190(it: &fencepost_models::locks::lease_row::Clock) { use fencepost_models::locks::lease_row::Clock as E; match it { E::Server { .. } | E::Client { .. } => {} } }
const i3191: &'static [(&'static str,fencepost_models::locks::lease_row::Clock,)] = <fencepost_models::locks::lease_row::Clock>::ALL;
const fn i3192(a0: fencepost_models::locks::lease_row::Clock) -> &'static str { <fencepost_models::locks::lease_row::Clock>::as_str(a0) }
fn i3193() where fencepost_models::locks::lease_row::Clock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::lease_row::LeaseRowSettings as _;
fn i3195(it: &fencepost_models::locks::lease_row::LeaseRowSettings) { match it { fencepost_models::locks::lease_row::LeaseRowSettings { row: f0, lease: f1, poll: f2, timeout: f3, clock: f4, release_checks_owner: f5 } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const fencepost_models::locks::lease_row::Clock = f4; let _: *const bool = f5; } } }
fn i3196() where fencepost_models::locks::lease_row::LeaseRowSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::lease_row::LeaseRow as _;
fn i3198(it: &fencepost_models::locks::lease_row::LeaseRow) { match it { fencepost_models::locks::lease_row::LeaseRow { .. } => { } } }
fn i3199(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::lease_row::LeaseRowSettings) -> fencepost_models::locks::lease_row::LeaseRow { <fencepost_models::locks::lease_row::LeaseRow>::new(a0, a1, a2) }
fn i3200() where fencepost_models::locks::lease_row::LeaseRow: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::lock_registry::LockRegistrySettings as _;
fn i3202(it: &fencepost_models::locks::lock_registry::LockRegistrySettings) { match it { fencepost_models::locks::lock_registry::LockRegistrySettings { key: f0, expire_after: f1, idle_between_tries: f2, timeout: f3, retry: f4, local_unlock: f5, threads: f6, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const std::time::Duration = f4; let _: *const fencepost_models::locks::lock_registry::LocalUnlock = f5; let _: *const u16 = f6; } } }
fn i3203() where fencepost_models::locks::lock_registry::LockRegistrySettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::lock_registry::LocalUnlock as _;
fn i3205(it: &fencepost_models::locks::lock_registry::LocalUnlock) { match it { fencepost_models::locks::lock_registry::LocalUnlock::Always {  } => { } _ => {} } }
fn i3206(it: &fencepost_models::locks::lock_registry::LocalUnlock) { match it { fencepost_models::locks::lock_registry::LocalUnlock::IfHeld {  } => { } _ => {} } }
fn i3207(it: &fencepost_models::locks::lock_registry::LocalUnlock) { use fencepost_models::locks::lock_registry::LocalUnlock as E; match it { E::Always { .. } | E::IfHeld { .. } => {} } }
const i3208: &'static [(&'static str,fencepost_models::locks::lock_registry::LocalUnlock,)] = <fencepost_models::locks::lock_registry::LocalUnlock>::ALL;
const fn i3209(a0: fencepost_models::locks::lock_registry::LocalUnlock) -> &'static str { <fencepost_models::locks::lock_registry::LocalUnlock>::as_str(a0) }
fn i3210() where fencepost_models::locks::lock_registry::LocalUnlock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::lock_registry::LockRegistry as _;
fn i3212(it: &fencepost_models::locks::lock_registry::LockRegistry) { match it { fencepost_models::locks::lock_registry::LockRegistry { .. } => { } } }
fn i3213(a0: fencepost_models::locks::lock_registry::LockRegistrySettings) -> fencepost_models::locks::lock_registry::LockRegistry { <fencepost_models::locks::lock_registry::LockRegistry>::new(a0) }
fn i3214<'s>(a0: &'s fencepost_models::locks::lock_registry::LockRegistry, a1: fencepost_models::process::Host, a2: impl std::convert::Into<fencepost_models::redis::client::Address>) -> fencepost_models::locks::lock_registry::RegistryLock { <fencepost_models::locks::lock_registry::LockRegistry>::of_thread(a0, a1, a2) }
fn i3215() where fencepost_models::locks::lock_registry::LockRegistry: std::clone::Clone + std::marker::Unpin {}
use fencepost_models::locks::lock_registry::RegistryLock as _;
fn i3217(it: &fencepost_models::locks::lock_registry::RegistryLock) { match it { fencepost_models::locks::lock_registry::RegistryLock { .. } => { } } }
fn i3218() where fencepost_models::locks::lock_registry::RegistryLock: fencepost_models::locks::Lock + std::marker::Unpin {}
fn i3219<'s, This: fencepost_models::locks::own::OwnLock>(a0: &'s This, a1: &This::Guard) -> bool { This::is_shared(a0, a1) }
use fencepost_models::locks::postgresql::StockIn as _;
fn i3221(it: &fencepost_models::locks::postgresql::StockIn) { match it { fencepost_models::locks::postgresql::StockIn::Store {  } => { } _ => {} } }
fn i3222(it: &fencepost_models::locks::postgresql::StockIn) { match it { fencepost_models::locks::postgresql::StockIn::Database {  } => { } _ => {} } }
fn i3223(it: &fencepost_models::locks::postgresql::StockIn) { use fencepost_models::locks::postgresql::StockIn as E; match it { E::Store { .. } | E::Database { .. } => {} } }
const i3224: &'static [(&'static str,fencepost_models::locks::postgresql::StockIn,)] = <fencepost_models::locks::postgresql::StockIn>::ALL;
const fn i3225(a0: fencepost_models::locks::postgresql::StockIn) -> &'static str { <fencepost_models::locks::postgresql::StockIn>::as_str(a0) }
fn i3226() where fencepost_models::locks::postgresql::StockIn: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::postgresql::PgLockSettings as _;
fn i3228(it: &fencepost_models::locks::postgresql::PgLockSettings) { match it { fencepost_models::locks::postgresql::PgLockSettings { name: f0, kind: f1, if_taken: f2, stock_in: f3, poll: f4, timeouts: f5, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::postgresql::LockKind = f1; let _: *const fencepost_models::postgresql::IfTaken = f2; let _: *const fencepost_models::locks::postgresql::StockIn = f3; let _: *const (std::time::Duration,std::time::Duration,) = f4; let _: *const fencepost_models::postgresql::Timeouts = f5; } } }
fn i3229(a0: fencepost_models::postgresql::LockKind) -> fencepost_models::locks::postgresql::PgLockSettings { <fencepost_models::locks::postgresql::PgLockSettings>::new(a0) }
fn i3230() where fencepost_models::locks::postgresql::PgLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::postgresql::PgLock as _;
fn i3232(it: &fencepost_models::locks::postgresql::PgLock) { match it { fencepost_models::locks::postgresql::PgLock { .. } => { } } }
fn i3233(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::postgresql::PgLockSettings) -> fencepost_models::locks::postgresql::PgLock { <fencepost_models::locks::postgresql::PgLock>::new(a0, a1, a2) }
fn i3234() where fencepost_models::locks::postgresql::PgLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis::redis_py as _;
use fencepost_models::locks::redis::set_nx_get_del as _;
use fencepost_models::locks::redis::set_nx_ifeq as _;
use fencepost_models::locks::redis::set_nx_renewed as _;
use fencepost_models::locks::redis::Release as _;
fn i3240(it: &fencepost_models::locks::redis::Release) { match it { fencepost_models::locks::redis::Release::Compares {  } => { } _ => {} } }
fn i3241(it: &fencepost_models::locks::redis::Release) { match it { fencepost_models::locks::redis::Release::LooksFirst {  } => { } _ => {} } }
fn i3242(it: &fencepost_models::locks::redis::Release) { match it { fencepost_models::locks::redis::Release::Deletes {  } => { } _ => {} } }
fn i3243(it: &fencepost_models::locks::redis::Release) { use fencepost_models::locks::redis::Release as E; match it { E::Compares { .. } | E::LooksFirst { .. } | E::Deletes { .. } => {} } }
const i3244: &'static [(&'static str,fencepost_models::locks::redis::Release,)] = <fencepost_models::locks::redis::Release>::ALL;
const fn i3245(a0: fencepost_models::locks::redis::Release) -> &'static str { <fencepost_models::locks::redis::Release>::as_str(a0) }
fn i3246() where fencepost_models::locks::redis::Release: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::Renewal as _;
fn i3248(it: &fencepost_models::locks::redis::Renewal) { match it { fencepost_models::locks::redis::Renewal::Compares {  } => { } _ => {} } }
fn i3249(it: &fencepost_models::locks::redis::Renewal) { match it { fencepost_models::locks::redis::Renewal::LooksFirst {  } => { } _ => {} } }
fn i3250(it: &fencepost_models::locks::redis::Renewal) { match it { fencepost_models::locks::redis::Renewal::Expires {  } => { } _ => {} } }
fn i3251(it: &fencepost_models::locks::redis::Renewal) { match it { fencepost_models::locks::redis::Renewal::SetsAgain {  } => { } _ => {} } }
fn i3252(it: &fencepost_models::locks::redis::Renewal) { match it { fencepost_models::locks::redis::Renewal::Retakes {  } => { } _ => {} } }
fn i3253(it: &fencepost_models::locks::redis::Renewal) { use fencepost_models::locks::redis::Renewal as E; match it { E::Compares { .. } | E::LooksFirst { .. } | E::Expires { .. } | E::SetsAgain { .. } | E::Retakes { .. } => {} } }
const i3254: &'static [(&'static str,fencepost_models::locks::redis::Renewal,)] = <fencepost_models::locks::redis::Renewal>::ALL;
const fn i3255(a0: fencepost_models::locks::redis::Renewal) -> &'static str { <fencepost_models::locks::redis::Renewal>::as_str(a0) }
fn i3256() where fencepost_models::locks::redis::Renewal: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
const i3257: std::time::Duration = <fencepost_models::locks::redis::RedisLockSettings>::NO_EXPIRY;
const fn i3258<'s>(a0: &'s fencepost_models::locks::redis::RedisLockSettings) -> std::option::Option<std::time::Duration> { <fencepost_models::locks::redis::RedisLockSettings>::lease(a0) }
use fencepost_models::locks::redis_semaphore::Semaphore as _;
fn i3260(it: &fencepost_models::locks::redis_semaphore::Semaphore) { match it { fencepost_models::locks::redis_semaphore::Semaphore { .. } => { } } }
fn i3261(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings) -> fencepost_models::locks::redis_semaphore::Semaphore { <fencepost_models::locks::redis_semaphore::Semaphore>::new(a0, a1, a2) }
fn i3262() where fencepost_models::locks::redis_semaphore::Semaphore: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings as _;
fn i3264(it: &fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings) { match it { fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings { key: f0, permits: f1, ttl: f2, refresh_interval: f3, acquire_timeout: f4, retry_interval: f5, on_lost: f6, timeout: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const u32 = f1; let _: *const std::time::Duration = f2; let _: *const std::option::Option<std::time::Duration> = f3; let _: *const std::time::Duration = f4; let _: *const std::time::Duration = f5; let _: *const fencepost_models::locks::curator::Reaction = f6; let _: *const std::time::Duration = f7; } } }
fn i3265<'s>(a0: &'s fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings) -> std::time::Duration { <fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings>::refresh_interval(a0) }
fn i3266() where fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::fair as _;
use fencepost_models::locks::redisson::spin as _;
use fencepost_models::locks::redisson::FencedCall as _;
fn i3270(it: &fencepost_models::locks::redisson::FencedCall) { match it { fencepost_models::locks::redisson::FencedCall::TryLockAndGetToken {  } => { } _ => {} } }
fn i3271(it: &fencepost_models::locks::redisson::FencedCall) { match it { fencepost_models::locks::redisson::FencedCall::LockAndGetToken {  } => { } _ => {} } }
const i3272: &'static [(&'static str,fencepost_models::locks::redisson::FencedCall,)] = <fencepost_models::locks::redisson::FencedCall>::ALL;
const fn i3273(a0: fencepost_models::locks::redisson::FencedCall) -> &'static str { <fencepost_models::locks::redisson::FencedCall>::as_str(a0) }
fn i3274() where fencepost_models::locks::redisson::FencedCall: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::LeaseUnit as _;
fn i3276(it: &fencepost_models::locks::redisson::LeaseUnit) { match it { fencepost_models::locks::redisson::LeaseUnit::Milliseconds {  } => { } _ => {} } }
fn i3277(it: &fencepost_models::locks::redisson::LeaseUnit) { match it { fencepost_models::locks::redisson::LeaseUnit::Seconds {  } => { } _ => {} } }
fn i3278(it: &fencepost_models::locks::redisson::LeaseUnit) { match it { fencepost_models::locks::redisson::LeaseUnit::Minutes {  } => { } _ => {} } }
const i3279: &'static [(&'static str,fencepost_models::locks::redisson::LeaseUnit,)] = <fencepost_models::locks::redisson::LeaseUnit>::ALL;
const fn i3280(a0: fencepost_models::locks::redisson::LeaseUnit) -> &'static str { <fencepost_models::locks::redisson::LeaseUnit>::as_str(a0) }
const fn i3281(a0: fencepost_models::locks::redisson::LeaseUnit, a1: std::time::Duration) -> bool { <fencepost_models::locks::redisson::LeaseUnit>::can_express(a0, a1) }
fn i3282() where fencepost_models::locks::redisson::LeaseUnit: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::RedissonOptions as _;
fn i3284(it: &fencepost_models::locks::redisson::RedissonOptions) { match it { fencepost_models::locks::redisson::RedissonOptions { retries: f0, lease_unit: f1, call: f2, ignored_lease: f3, .. } => { let _: *const fencepost_models::locks::redisson::Retries = f0; let _: *const fencepost_models::locks::redisson::LeaseUnit = f1; let _: *const fencepost_models::locks::redisson::FencedCall = f2; let _: *const std::option::Option<std::time::Duration> = f3; } } }
fn i3285() where fencepost_models::locks::redisson::RedissonOptions: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::Retries as _;
fn i3287(it: &fencepost_models::locks::redisson::Retries) { match it { fencepost_models::locks::redisson::Retries { attempts: f0, interval: f1, .. } => { let _: *const u32 = f0; let _: *const std::option::Option<std::time::Duration> = f1; } } }
fn i3288() where fencepost_models::locks::redisson::Retries: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::Subscriptions as _;
fn i3290(it: &fencepost_models::locks::redisson::Subscriptions) { match it { fencepost_models::locks::redisson::Subscriptions { connections: f0, per_connection: f1, others: f2, .. } => { let _: *const u32 = f0; let _: *const u32 = f1; let _: *const u32 = f2; } } }
const fn i3291(a0: fencepost_models::locks::redisson::Subscriptions) -> u32 { <fencepost_models::locks::redisson::Subscriptions>::left(a0) }
fn i3292() where fencepost_models::locks::redisson::Subscriptions: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::node as _;
const fn i3294(a0: fencepost_models::locks::redlock::Redlock, a1: bool) -> fencepost_models::locks::redlock::Redlock { <fencepost_models::locks::redlock::Redlock>::with_set_nx_on_extend(a0, a1) }
use fencepost_models::locks::rows::dynamodb as _;
use fencepost_models::locks::rows::kubernetes as _;
use fencepost_models::locks::rows::quartz as _;
use fencepost_models::locks::rows::s3 as _;
use fencepost_models::locks::rows::solid_queue as _;
use fencepost_models::locks::shedlock::ShedLockSettings as _;
fn i3301(it: &fencepost_models::locks::shedlock::ShedLockSettings) { match it { fencepost_models::locks::shedlock::ShedLockSettings { key: f0, lock_at_most_for: f1, lock_at_least_for: f2, keep_alive: f3, safe_update: f4, clock: f5, timeout: f6, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const fencepost_models::locks::lease_row::Clock = f5; let _: *const std::time::Duration = f6; } } }
const i3302: std::time::Duration = <fencepost_models::locks::shedlock::ShedLockSettings>::LEAST_KEPT_ALIVE;
fn i3303() where fencepost_models::locks::shedlock::ShedLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::shedlock::ShedLock as _;
fn i3305(it: &fencepost_models::locks::shedlock::ShedLock) { match it { fencepost_models::locks::shedlock::ShedLock { .. } => { } } }
fn i3306(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::shedlock::ShedLockSettings) -> fencepost_models::locks::shedlock::ShedLock { <fencepost_models::locks::shedlock::ShedLock>::on_redis(a0, a1, a2) }
fn i3307(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::shedlock::ShedLockSettings) -> fencepost_models::locks::shedlock::ShedLock { <fencepost_models::locks::shedlock::ShedLock>::on_jdbc(a0, a1, a2) }
fn i3308() where fencepost_models::locks::shedlock::ShedLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::EphemeralNode as _;
fn i3310(it: &fencepost_models::locks::zookeeper::EphemeralNode) { match it { fencepost_models::locks::zookeeper::EphemeralNode { .. } => { } } }
fn i3311(a0: &fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::zookeeper::EphemeralNodeSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::zookeeper::EphemeralNode { <fencepost_models::locks::zookeeper::EphemeralNode>::new(a0, a1, a2, a3) }
fn i3312() where fencepost_models::locks::zookeeper::EphemeralNode: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::zookeeper::EphemeralNodeSettings as _;
fn i3314(it: &fencepost_models::locks::zookeeper::EphemeralNodeSettings) { match it { fencepost_models::locks::zookeeper::EphemeralNodeSettings { path: f0, session_timeout: f1, on_disconnect: f2, protection: f3, release_checks_owner: f4, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const fencepost_models::locks::zookeeper::OnDisconnect = f2; let _: *const bool = f3; let _: *const bool = f4; } } }
fn i3315() where fencepost_models::locks::zookeeper::EphemeralNodeSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3316(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::zookeeper::ZooKeeperLockSettings, a3: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::locks::zookeeper::WriteLock { <fencepost_models::locks::zookeeper::WriteLock>::with_session_end(a0, a1, a2, a3) }
use fencepost_models::message::names::of_redis as _;
fn i3318() -> impl std::iter::Iterator<Item = &'static str> { fencepost_models::message::names::of_redis() }
use fencepost_models::message::names::of_zookeeper as _;
fn i3320() -> impl std::iter::Iterator<Item = &'static str> { fencepost_models::message::names::of_zookeeper() }
use fencepost_models::message::names::all as _;
fn i3322() -> impl std::iter::Iterator<Item = &'static str> { fencepost_models::message::names::all() }
use fencepost_models::postgresql::event::SESSION_SHARED as _;
const i3324: &str = fencepost_models::postgresql::event::SESSION_SHARED;
use fencepost_models::postgresql::event::UNLOCK_MISSED as _;
const i3326: &str = fencepost_models::postgresql::event::UNLOCK_MISSED;
use fencepost_models::postgresql::event::LOCK_TIMEOUT as _;
const i3328: &str = fencepost_models::postgresql::event::LOCK_TIMEOUT;
use fencepost_models::postgresql::event::ROLLED_BACK as _;
const i3330: &str = fencepost_models::postgresql::event::ROLLED_BACK;
use fencepost_models::postgresql::event::STANDBY_PROMOTED as _;
const i3332: &str = fencepost_models::postgresql::event::STANDBY_PROMOTED;
use fencepost_models::postgresql::event::PRIMARY_CHANGED as _;
const i3334: &str = fencepost_models::postgresql::event::PRIMARY_CHANGED;
const fn i3335(a0: fencepost_models::redis::cluster::Flags) -> u16 { <fencepost_models::redis::cluster::Flags>::bits(a0) }
fn i3336(a0: fencepost_models::redis::cluster::NodeName) -> [u8; 20] { <fencepost_models::redis::cluster::NodeName>::bytes(a0) }
fn i3337(a0: fencepost_models::redis::sentinel::Sentinel, a1: fencepost_models::redis::Release) -> fencepost_models::redis::sentinel::Sentinel { <fencepost_models::redis::sentinel::Sentinel>::of_release(a0, a1) }
fn i3338(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::server::RedisSettings, a2: &fencepost_models::redis::Installation) -> fencepost_models::redis::server::Server { <fencepost_models::redis::server::Server>::installed(a0, a1, a2) }
fn i3339(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::server::RedisSettings, a2: fencepost_models::redis::cluster::ClusterSettings, a3: &fencepost_models::redis::Installation) -> fencepost_models::redis::server::Server { <fencepost_models::redis::server::Server>::installed_in_cluster(a0, a1, a2, a3) }
fn i3340(a0: fencepost_models::machine::Boot, a1: fencepost_models::redis::server::RedisSettings, a2: std::time::Duration, a3: &fencepost_models::redis::Installation) -> fencepost_models::redis::supervised::Supervised { <fencepost_models::redis::supervised::Supervised>::installed(a0, a1, a2, a3) }
use fencepost_models::shop::buyer::two_locks as _;
use fencepost_models::shop::buyer::buy_with as _;
async fn i3343<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse) { fencepost_models::shop::buyer::buy_with::<L>(a0, a1, a2, a3, a4).await }
use fencepost_models::shop::conversion::buy_with_both as _;
async fn i3345<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: fencepost_models::locks::ReadWrite<L>, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse) { fencepost_models::shop::conversion::buy_with_both::<L>(a0, a1, a2, a3, a4).await }
const fn i3346<'s>(a0: &'s fencepost_models::shop::ids::OrderIds) -> u64 { <fencepost_models::shop::ids::OrderIds>::count(a0) }
use fencepost_models::shop::job::run_on_schedule as _;
async fn i3348<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse, a5: fencepost_models::shop::Schedule) { fencepost_models::shop::job::run_on_schedule::<L>(a0, a1, a2, a3, a4, a5).await }
use fencepost_models::shop::job::run_when_due as _;
async fn i3350<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse, a5: impl std::ops::AsyncFnMut(std::option::Option<fencepost_models::time::Wall>) -> fencepost_models::time::Wall) { fencepost_models::shop::job::run_when_due::<L>(a0, a1, a2, a3, a4, a5).await }
use fencepost_models::shop::leader::Term as _;
fn i3352(it: &fencepost_models::shop::leader::Term) { match it { fencepost_models::shop::leader::Term { turn: f0, stays_candidate: f1, .. } => { let _: *const std::option::Option<std::time::Duration> = f0; let _: *const bool = f1; } } }
fn i3353() where fencepost_models::shop::leader::Term: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::leader::lead_under as _;
async fn i3355<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse, a5: fencepost_models::shop::leader::Term) { fencepost_models::shop::leader::lead_under::<L>(a0, a1, a2, a3, a4, a5).await }
use fencepost_models::shop::protocol::CountOrders as _;
fn i3357(it: &fencepost_models::shop::protocol::CountOrders) { match it { fencepost_models::shop::protocol::CountOrders { token: f0 } => { let _: *const std::option::Option<u64> = f0; } } }
const i3358: &'static str = <fencepost_models::shop::protocol::CountOrders>::NAME;
fn i3359() where fencepost_models::shop::protocol::CountOrders: fencepost_models::payload::Protocol + serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::protocol::OrderCount as _;
fn i3361(it: &fencepost_models::shop::protocol::OrderCount) { match it { fencepost_models::shop::protocol::OrderCount { orders: f0 } => { let _: *const u64 = f0; } } }
fn i3362() where fencepost_models::shop::protocol::OrderCount: fencepost_models::payload::Protocol + serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::shop::reader::read_with as _;
async fn i3364<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: L, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse) { fencepost_models::shop::reader::read_with::<L>(a0, a1, a2, a3, a4).await }
fn i3365(a0: fencepost_models::shop::store::Store) -> fencepost_models::shop::store::Store { <fencepost_models::shop::store::Store>::unused(a0) }
use fencepost_models::zookeeper::client::SessionEnd as _;
fn i3367(it: &fencepost_models::zookeeper::client::SessionEnd) { match it { fencepost_models::zookeeper::client::SessionEnd { by_client: f0, curator_percent: f1, .. } => { let _: *const std::option::Option<bool> = f0; let _: *const u32 = f1; } } }
fn i3368(a0: fencepost_models::zookeeper::client::SessionEnd, a1: fencepost_models::zookeeper::Release) -> fencepost_models::zookeeper::client::SessionEnd { <fencepost_models::zookeeper::client::SessionEnd>::or_as_in(a0, a1) }
fn i3369() where fencepost_models::zookeeper::client::SessionEnd: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3370(a0: &fencepost_models::process::Host, a1: &fencepost_models::zookeeper::client::ClientSettings, a2: fencepost_models::zookeeper::client::SessionEnd) -> fencepost_models::zookeeper::client::ZooKeeper { <fencepost_models::zookeeper::client::ZooKeeper>::with_session_end(a0, a1, a2) }
fn i3371() where fencepost_models::zookeeper::protocol::SessionId: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3372(a0: &fencepost_models::machine::Boot, a1: fencepost_models::zookeeper::EnsembleSettings, a2: fencepost_models::zookeeper::Release) -> fencepost_models::zookeeper::server::Server { <fencepost_models::zookeeper::server::Server>::of_release(a0, a1, a2) }
use fencepost_models::locks::redis::redis_py::RedisPySettings as _;
fn i3374(it: &fencepost_models::locks::redis::redis_py::RedisPySettings) { match it { fencepost_models::locks::redis::redis_py::RedisPySettings { version: f0, key: f1, ttl: f2, poll: f3, timeout: f4, retries: f5, extend_every: f6, extend_by: f7, replace_ttl: f8, wait_replicas: f9, .. } => { let _: *const fencepost_models::locks::redis::redis_py::Version = f0; let _: *const fencepost_models::note::Name = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const std::option::Option<std::time::Duration> = f4; let _: *const std::option::Option<u32> = f5; let _: *const std::option::Option<std::time::Duration> = f6; let _: *const std::option::Option<std::time::Duration> = f7; let _: *const bool = f8; let _: *const u32 = f9; } } }
const i3375: std::time::Duration = <fencepost_models::locks::redis::redis_py::RedisPySettings>::NO_TIMEOUT;
const fn i3376<'s>(a0: &'s fencepost_models::locks::redis::redis_py::RedisPySettings) -> std::option::Option<std::time::Duration> { <fencepost_models::locks::redis::redis_py::RedisPySettings>::lease(a0) }
fn i3377<'s>(a0: &'s fencepost_models::locks::redis::redis_py::RedisPySettings) -> fencepost_models::locks::redis::RedisLockSettings { <fencepost_models::locks::redis::redis_py::RedisPySettings>::on_one_key(a0) }
fn i3378() where fencepost_models::locks::redis::redis_py::RedisPySettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::redis_py::Version as _;
fn i3380(it: &fencepost_models::locks::redis::redis_py::Version) { match it { fencepost_models::locks::redis::redis_py::Version::V5 {  } => { } _ => {} } }
fn i3381(it: &fencepost_models::locks::redis::redis_py::Version) { match it { fencepost_models::locks::redis::redis_py::Version::V6 {  } => { } _ => {} } }
fn i3382(it: &fencepost_models::locks::redis::redis_py::Version) { match it { fencepost_models::locks::redis::redis_py::Version::V7 {  } => { } _ => {} } }
fn i3383(it: &fencepost_models::locks::redis::redis_py::Version) { match it { fencepost_models::locks::redis::redis_py::Version::V8 {  } => { } _ => {} } }
const i3384: &'static [(&'static str,fencepost_models::locks::redis::redis_py::Version,)] = <fencepost_models::locks::redis::redis_py::Version>::ALL;
const fn i3385(a0: fencepost_models::locks::redis::redis_py::Version) -> &'static str { <fencepost_models::locks::redis::redis_py::Version>::as_str(a0) }
fn i3386() where fencepost_models::locks::redis::redis_py::Version: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::redis_py::RedisPyLock as _;
fn i3388(it: &fencepost_models::locks::redis::redis_py::RedisPyLock) { match it { fencepost_models::locks::redis::redis_py::RedisPyLock { .. } => { } } }
fn i3389(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis::redis_py::RedisPySettings) -> fencepost_models::locks::redis::redis_py::RedisPyLock { <fencepost_models::locks::redis::redis_py::RedisPyLock>::new(a0, a1, a2) }
fn i3390() where fencepost_models::locks::redis::redis_py::RedisPyLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_get_del::SetNxGetDel as _;
fn i3392(it: &fencepost_models::locks::redis::set_nx_get_del::SetNxGetDel) { match it { fencepost_models::locks::redis::set_nx_get_del::SetNxGetDel { .. } => { } } }
fn i3393(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis::RedisLockSettings) -> fencepost_models::locks::redis::set_nx_get_del::SetNxGetDel { <fencepost_models::locks::redis::set_nx_get_del::SetNxGetDel>::new(a0, a1, a2) }
fn i3394() where fencepost_models::locks::redis::set_nx_get_del::SetNxGetDel: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings as _;
fn i3396(it: &fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings) { match it { fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings { lock: f0, renew_every: f1, wait_aof: f2, scripts: f3, .. } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; let _: *const std::option::Option<std::time::Duration> = f1; let _: *const fencepost_models::locks::redis::set_nx_ifeq::WaitAof = f2; let _: *const bool = f3; } } }
fn i3397<'s>(a0: &'s fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings, a1: fencepost_models::redis::Release) -> std::option::Option<&'static str> { <fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings>::missing_in(a0, a1) }
fn i3398() where fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_ifeq::WaitAof as _;
fn i3400(it: &fencepost_models::locks::redis::set_nx_ifeq::WaitAof) { match it { fencepost_models::locks::redis::set_nx_ifeq::WaitAof::Off {  } => { } _ => {} } }
fn i3401(it: &fencepost_models::locks::redis::set_nx_ifeq::WaitAof) { match it { fencepost_models::locks::redis::set_nx_ifeq::WaitAof::Master {  } => { } _ => {} } }
fn i3402(it: &fencepost_models::locks::redis::set_nx_ifeq::WaitAof) { match it { fencepost_models::locks::redis::set_nx_ifeq::WaitAof::MasterAndReplicas {  } => { } _ => {} } }
const i3403: &'static [(&'static str,fencepost_models::locks::redis::set_nx_ifeq::WaitAof,)] = <fencepost_models::locks::redis::set_nx_ifeq::WaitAof>::ALL;
const fn i3404(a0: fencepost_models::locks::redis::set_nx_ifeq::WaitAof) -> &'static str { <fencepost_models::locks::redis::set_nx_ifeq::WaitAof>::as_str(a0) }
fn i3405() where fencepost_models::locks::redis::set_nx_ifeq::WaitAof: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_ifeq::SetNxIfeq as _;
fn i3407(it: &fencepost_models::locks::redis::set_nx_ifeq::SetNxIfeq) { match it { fencepost_models::locks::redis::set_nx_ifeq::SetNxIfeq { .. } => { } } }
fn i3408(a0: fencepost_models::process::Host, a1: fencepost_models::redis::client::Address, a2: fencepost_models::redis::Release, a3: fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings) -> fencepost_models::locks::redis::set_nx_ifeq::SetNxIfeq { <fencepost_models::locks::redis::set_nx_ifeq::SetNxIfeq>::new(a0, a1, a2, a3) }
fn i3409() where fencepost_models::locks::redis::set_nx_ifeq::SetNxIfeq: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings as _;
fn i3411(it: &fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings) { match it { fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings { lock: f0, renewal: f1, renew_every: f2, on_lost: f3, release: f4, .. } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; let _: *const fencepost_models::locks::redis::Renewal = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const fencepost_models::locks::redis::set_nx_renewed::OnLost = f3; let _: *const fencepost_models::locks::redis::Release = f4; } } }
fn i3412<'s>(a0: &'s fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings) -> std::time::Duration { <fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings>::interval(a0) }
fn i3413() where fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_renewed::OnLost as _;
fn i3415(it: &fencepost_models::locks::redis::set_nx_renewed::OnLost) { match it { fencepost_models::locks::redis::set_nx_renewed::OnLost::GoesOn {  } => { } _ => {} } }
fn i3416(it: &fencepost_models::locks::redis::set_nx_renewed::OnLost) { match it { fencepost_models::locks::redis::set_nx_renewed::OnLost::Stops {  } => { } _ => {} } }
fn i3417(it: &fencepost_models::locks::redis::set_nx_renewed::OnLost) { use fencepost_models::locks::redis::set_nx_renewed::OnLost as E; match it { E::GoesOn { .. } | E::Stops { .. } => {} } }
const i3418: &'static [(&'static str,fencepost_models::locks::redis::set_nx_renewed::OnLost,)] = <fencepost_models::locks::redis::set_nx_renewed::OnLost>::ALL;
const fn i3419(a0: fencepost_models::locks::redis::set_nx_renewed::OnLost) -> &'static str { <fencepost_models::locks::redis::set_nx_renewed::OnLost>::as_str(a0) }
fn i3420() where fencepost_models::locks::redis::set_nx_renewed::OnLost: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redis::set_nx_renewed::SetNxRenewed as _;
fn i3422(it: &fencepost_models::locks::redis::set_nx_renewed::SetNxRenewed) { match it { fencepost_models::locks::redis::set_nx_renewed::SetNxRenewed { .. } => { } } }
fn i3423(a0: fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings) -> fencepost_models::locks::redis::set_nx_renewed::SetNxRenewed { <fencepost_models::locks::redis::set_nx_renewed::SetNxRenewed>::new(a0, a1, a2) }
fn i3424() where fencepost_models::locks::redis::set_nx_renewed::SetNxRenewed: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redisson::fair::FairLockSettings as _;
fn i3426(it: &fencepost_models::locks::redisson::fair::FairLockSettings) { match it { fencepost_models::locks::redisson::fair::FairLockSettings { lock: f0, wait_timeout: f1, .. } => { let _: *const fencepost_models::locks::redisson::RedissonSettings = f0; let _: *const std::time::Duration = f1; } } }
fn i3427() where fencepost_models::locks::redisson::fair::FairLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3428(a0: fencepost_models::locks::redisson::multi::RedissonMultiLock, a1: fencepost_models::locks::redisson::Subscriptions) -> fencepost_models::locks::redisson::multi::RedissonMultiLock { <fencepost_models::locks::redisson::multi::RedissonMultiLock>::sharing(a0, a1) }
fn i3429(a0: fencepost_models::locks::redisson::multi::RedissonMultiLock, a1: fencepost_models::locks::redisson::Retries) -> fencepost_models::locks::redisson::multi::RedissonMultiLock { <fencepost_models::locks::redisson::multi::RedissonMultiLock>::retrying(a0, a1) }
fn i3430(a0: fencepost_models::locks::redisson::multi::RedissonMultiLock, a1: fencepost_models::locks::redisson::LeaseUnit) -> fencepost_models::locks::redisson::multi::RedissonMultiLock { <fencepost_models::locks::redisson::multi::RedissonMultiLock>::with_lease_in(a0, a1) }
fn i3431(a0: &fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: &fencepost_models::locks::redisson::RedissonSettings) -> fencepost_models::locks::ReadWrite<fencepost_models::locks::redisson::rlock::RLock> { <fencepost_models::locks::redisson::rlock::RLock>::read_write(a0, a1, a2) }
fn i3432(a0: &fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redisson::fair::FairLockSettings) -> fencepost_models::locks::redisson::rlock::RLock { <fencepost_models::locks::redisson::rlock::RLock>::fair(a0, a1, a2) }
fn i3433(a0: fencepost_models::locks::redisson::rlock::RLock, a1: fencepost_models::locks::redisson::Subscriptions) -> fencepost_models::locks::redisson::rlock::RLock { <fencepost_models::locks::redisson::rlock::RLock>::sharing(a0, a1) }
fn i3434(a0: fencepost_models::locks::redisson::rlock::RLock, a1: fencepost_models::locks::redisson::Retries) -> fencepost_models::locks::redisson::rlock::RLock { <fencepost_models::locks::redisson::rlock::RLock>::retrying(a0, a1) }
use fencepost_models::locks::redisson::spin::SpinLockSettings as _;
fn i3436(it: &fencepost_models::locks::redisson::spin::SpinLockSettings) { match it { fencepost_models::locks::redisson::spin::SpinLockSettings { lock: f0, initial_delay: f1, max_delay: f2, multiplier: f3, .. } => { let _: *const fencepost_models::locks::redisson::RedissonSettings = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const u32 = f3; } } }
fn i3437() where fencepost_models::locks::redisson::spin::SpinLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redisson::spin::SpinLock as _;
fn i3439(it: &fencepost_models::locks::redisson::spin::SpinLock) { match it { fencepost_models::locks::redisson::spin::SpinLock { .. } => { } } }
fn i3440(a0: &fencepost_models::process::Host, a1: impl std::convert::Into<fencepost_models::redis::client::Address>, a2: fencepost_models::locks::redisson::spin::SpinLockSettings) -> fencepost_models::locks::redisson::spin::SpinLock { <fencepost_models::locks::redisson::spin::SpinLock>::new(a0, a1, a2) }
fn i3441(a0: fencepost_models::locks::redisson::spin::SpinLock, a1: fencepost_models::locks::redisson::Retries) -> fencepost_models::locks::redisson::spin::SpinLock { <fencepost_models::locks::redisson::spin::SpinLock>::retrying(a0, a1) }
fn i3442() where fencepost_models::locks::redisson::spin::SpinLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::redlock::node::NodeRedlockSettings as _;
fn i3444(it: &fencepost_models::locks::redlock::node::NodeRedlockSettings) { match it { fencepost_models::locks::redlock::node::NodeRedlockSettings { version: f0, key: f1, ttl: f2, timeout: f3, drift_ppm: f4, retry_count: f5, retry_delay: f6, retry_jitter: f7, extend: f8, extend_before: f9, on_lost: f10, .. } => { let _: *const fencepost_models::locks::redlock::node::Version = f0; let _: *const fencepost_models::note::Name = f1; let _: *const std::time::Duration = f2; let _: *const std::option::Option<std::time::Duration> = f3; let _: *const u32 = f4; let _: *const u32 = f5; let _: *const std::time::Duration = f6; let _: *const std::time::Duration = f7; let _: *const bool = f8; let _: *const std::time::Duration = f9; let _: *const fencepost_models::locks::redis::set_nx_renewed::OnLost = f10; } } }
fn i3445<'s>(a0: &'s fencepost_models::locks::redlock::node::NodeRedlockSettings) -> std::time::Duration { <fencepost_models::locks::redlock::node::NodeRedlockSettings>::validity(a0) }
fn i3446() where fencepost_models::locks::redlock::node::NodeRedlockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::node::Version as _;
fn i3448(it: &fencepost_models::locks::redlock::node::Version) { match it { fencepost_models::locks::redlock::node::Version::V4 {  } => { } _ => {} } }
fn i3449(it: &fencepost_models::locks::redlock::node::Version) { match it { fencepost_models::locks::redlock::node::Version::V5 {  } => { } _ => {} } }
const i3450: &'static [(&'static str,fencepost_models::locks::redlock::node::Version,)] = <fencepost_models::locks::redlock::node::Version>::ALL;
const fn i3451(a0: fencepost_models::locks::redlock::node::Version) -> &'static str { <fencepost_models::locks::redlock::node::Version>::as_str(a0) }
fn i3452() where fencepost_models::locks::redlock::node::Version: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::redlock::node::NodeRedlock as _;
fn i3454(it: &fencepost_models::locks::redlock::node::NodeRedlock) { match it { fencepost_models::locks::redlock::node::NodeRedlock { .. } => { } } }
fn i3455(a0: fencepost_models::process::Host, a1: &[fencepost_models::machine::NodeId], a2: fencepost_models::locks::redlock::node::NodeRedlockSettings) -> fencepost_models::locks::redlock::node::NodeRedlock { <fencepost_models::locks::redlock::node::NodeRedlock>::new(a0, a1, a2) }
fn i3456() where fencepost_models::locks::redlock::node::NodeRedlock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings as _;
fn i3458(it: &fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings) { match it { fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings { key: f0, lease_duration: f1, heartbeat_period: f2, refresh_period: f3, safe_time: f4, timeout: f5, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const std::time::Duration = f3; let _: *const std::option::Option<std::time::Duration> = f4; let _: *const std::time::Duration = f5; } } }
fn i3459<'s>(a0: &'s fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings) -> std::time::Duration { <fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings>::period(a0) }
fn i3460() where fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::dynamodb::DynamoDbLock as _;
fn i3462(it: &fencepost_models::locks::rows::dynamodb::DynamoDbLock) { match it { fencepost_models::locks::rows::dynamodb::DynamoDbLock { .. } => { } } }
fn i3463(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings) -> fencepost_models::locks::rows::dynamodb::DynamoDbLock { <fencepost_models::locks::rows::dynamodb::DynamoDbLock>::new(a0, a1, a2) }
fn i3464() where fencepost_models::locks::rows::dynamodb::DynamoDbLock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::rows::kubernetes::Token as _;
fn i3466(it: &fencepost_models::locks::rows::kubernetes::Token) { match it { fencepost_models::locks::rows::kubernetes::Token::LeaseTransitions {  } => { } _ => {} } }
fn i3467(it: &fencepost_models::locks::rows::kubernetes::Token) { match it { fencepost_models::locks::rows::kubernetes::Token::ResourceVersion {  } => { } _ => {} } }
fn i3468(it: &fencepost_models::locks::rows::kubernetes::Token) { use fencepost_models::locks::rows::kubernetes::Token as E; match it { E::LeaseTransitions { .. } | E::ResourceVersion { .. } => {} } }
const i3469: &'static [(&'static str,fencepost_models::locks::rows::kubernetes::Token,)] = <fencepost_models::locks::rows::kubernetes::Token>::ALL;
const fn i3470(a0: fencepost_models::locks::rows::kubernetes::Token) -> &'static str { <fencepost_models::locks::rows::kubernetes::Token>::as_str(a0) }
fn i3471() where fencepost_models::locks::rows::kubernetes::Token: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings as _;
fn i3473(it: &fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings) { match it { fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings { name: f0, lease_duration: f1, renew_deadline: f2, retry_period: f3, release_on_cancel: f4, stops_after: f5, token: f6, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const std::option::Option<std::time::Duration> = f3; let _: *const bool = f4; let _: *const std::time::Duration = f5; let _: *const fencepost_models::locks::rows::kubernetes::Token = f6; } } }
fn i3474<'s>(a0: &'s fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings) -> std::time::Duration { <fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings>::deadline(a0) }
fn i3475<'s>(a0: &'s fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings) -> std::time::Duration { <fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings>::period(a0) }
fn i3476<'s>(a0: &'s fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings) -> std::time::Duration { <fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings>::jitter(a0) }
fn i3477<'s>(a0: &'s fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings) -> std::time::Duration { <fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings>::timeout(a0) }
fn i3478() where fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::kubernetes::KubernetesLease as _;
fn i3480(it: &fencepost_models::locks::rows::kubernetes::KubernetesLease) { match it { fencepost_models::locks::rows::kubernetes::KubernetesLease { .. } => { } } }
fn i3481(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings) -> fencepost_models::locks::rows::kubernetes::KubernetesLease { <fencepost_models::locks::rows::kubernetes::KubernetesLease>::new(a0, a1, a2) }
fn i3482() where fencepost_models::locks::rows::kubernetes::KubernetesLease: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::rows::quartz::QuartzSettings as _;
fn i3484(it: &fencepost_models::locks::rows::quartz::QuartzSettings) { match it { fencepost_models::locks::rows::quartz::QuartzSettings { name: f0, checkin_interval: f1, idle_wait: f2, db_retry_interval: f3, requests_recovery: f4, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const bool = f4; } } }
const i3485: std::time::Duration = <fencepost_models::locks::rows::quartz::QuartzSettings>::GRACE;
fn i3486() where fencepost_models::locks::rows::quartz::QuartzSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::quartz::Quartz as _;
fn i3488(it: &fencepost_models::locks::rows::quartz::Quartz) { match it { fencepost_models::locks::rows::quartz::Quartz { .. } => { } } }
fn i3489(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::rows::quartz::QuartzSettings, a3: std::option::Option<fencepost_models::shop::Schedule>) -> fencepost_models::locks::rows::quartz::Quartz { <fencepost_models::locks::rows::quartz::Quartz>::new(a0, a1, a2, a3) }
fn i3490<'s>(a0: &'s fencepost_models::locks::rows::quartz::Quartz) -> fencepost_models::locks::rows::quartz::Quartz { <fencepost_models::locks::rows::quartz::Quartz>::sibling(a0) }
async fn i3491<'s>(a0: &'s mut fencepost_models::locks::rows::quartz::Quartz) -> fencepost_models::time::Wall { <fencepost_models::locks::rows::quartz::Quartz>::due(a0).await }
fn i3492() where fencepost_models::locks::rows::quartz::Quartz: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::rows::s3::Release as _;
fn i3494(it: &fencepost_models::locks::rows::s3::Release) { match it { fencepost_models::locks::rows::s3::Release::IfMatch {  } => { } _ => {} } }
fn i3495(it: &fencepost_models::locks::rows::s3::Release) { match it { fencepost_models::locks::rows::s3::Release::LooksFirst {  } => { } _ => {} } }
fn i3496(it: &fencepost_models::locks::rows::s3::Release) { match it { fencepost_models::locks::rows::s3::Release::Overwrites {  } => { } _ => {} } }
fn i3497(it: &fencepost_models::locks::rows::s3::Release) { use fencepost_models::locks::rows::s3::Release as E; match it { E::IfMatch { .. } | E::LooksFirst { .. } | E::Overwrites { .. } => {} } }
const i3498: &'static [(&'static str,fencepost_models::locks::rows::s3::Release,)] = <fencepost_models::locks::rows::s3::Release>::ALL;
const fn i3499(a0: fencepost_models::locks::rows::s3::Release) -> &'static str { <fencepost_models::locks::rows::s3::Release>::as_str(a0) }
fn i3500() where fencepost_models::locks::rows::s3::Release: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::s3::Token as _;
fn i3502(it: &fencepost_models::locks::rows::s3::Token) { match it { fencepost_models::locks::rows::s3::Token::None {  } => { } _ => {} } }
fn i3503(it: &fencepost_models::locks::rows::s3::Token) { match it { fencepost_models::locks::rows::s3::Token::Generation {  } => { } _ => {} } }
fn i3504(it: &fencepost_models::locks::rows::s3::Token) { use fencepost_models::locks::rows::s3::Token as E; match it { E::None { .. } | E::Generation { .. } => {} } }
const i3505: &'static [(&'static str,fencepost_models::locks::rows::s3::Token,)] = <fencepost_models::locks::rows::s3::Token>::ALL;
const fn i3506(a0: fencepost_models::locks::rows::s3::Token) -> &'static str { <fencepost_models::locks::rows::s3::Token>::as_str(a0) }
fn i3507() where fencepost_models::locks::rows::s3::Token: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::s3::S3LockSettings as _;
fn i3509(it: &fencepost_models::locks::rows::s3::S3LockSettings) { match it { fencepost_models::locks::rows::s3::S3LockSettings { key: f0, ttl: f1, renew_every: f2, release: f3, token: f4, poll: f5, timeout: f6, retries: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const fencepost_models::locks::rows::s3::Release = f3; let _: *const fencepost_models::locks::rows::s3::Token = f4; let _: *const std::time::Duration = f5; let _: *const std::time::Duration = f6; let _: *const u32 = f7; } } }
const i3510: std::time::Duration = <fencepost_models::locks::rows::s3::S3LockSettings>::NO_EXPIRY;
const fn i3511<'s>(a0: &'s fencepost_models::locks::rows::s3::S3LockSettings) -> std::option::Option<std::time::Duration> { <fencepost_models::locks::rows::s3::S3LockSettings>::lease(a0) }
fn i3512() where fencepost_models::locks::rows::s3::S3LockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::s3::S3Lock as _;
fn i3514(it: &fencepost_models::locks::rows::s3::S3Lock) { match it { fencepost_models::locks::rows::s3::S3Lock { .. } => { } } }
fn i3515(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::rows::s3::S3LockSettings) -> fencepost_models::locks::rows::s3::S3Lock { <fencepost_models::locks::rows::s3::S3Lock>::new(a0, a1, a2) }
fn i3516() where fencepost_models::locks::rows::s3::S3Lock: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::locks::rows::solid_queue::Version as _;
fn i3518(it: &fencepost_models::locks::rows::solid_queue::Version) { match it { fencepost_models::locks::rows::solid_queue::Version::V1_4 {  } => { } _ => {} } }
fn i3519(it: &fencepost_models::locks::rows::solid_queue::Version) { match it { fencepost_models::locks::rows::solid_queue::Version::V1_5 {  } => { } _ => {} } }
const i3520: &'static [(&'static str,fencepost_models::locks::rows::solid_queue::Version,)] = <fencepost_models::locks::rows::solid_queue::Version>::ALL;
const fn i3521(a0: fencepost_models::locks::rows::solid_queue::Version) -> &'static str { <fencepost_models::locks::rows::solid_queue::Version>::as_str(a0) }
fn i3522() where fencepost_models::locks::rows::solid_queue::Version: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::solid_queue::SolidQueueSettings as _;
fn i3524(it: &fencepost_models::locks::rows::solid_queue::SolidQueueSettings) { match it { fencepost_models::locks::rows::solid_queue::SolidQueueSettings { key: f0, alive_threshold: f1, heartbeat_interval: f2, duration: f3, maintenance_interval: f4, polling_interval: f5, shutdown_timeout: f6, version: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const std::time::Duration = f3; let _: *const std::time::Duration = f4; let _: *const std::time::Duration = f5; let _: *const std::time::Duration = f6; let _: *const fencepost_models::locks::rows::solid_queue::Version = f7; } } }
fn i3525<'s>(a0: &'s fencepost_models::locks::rows::solid_queue::SolidQueueSettings) -> std::time::Duration { <fencepost_models::locks::rows::solid_queue::SolidQueueSettings>::interval(a0) }
fn i3526() where fencepost_models::locks::rows::solid_queue::SolidQueueSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::locks::rows::solid_queue::SolidQueue as _;
fn i3528(it: &fencepost_models::locks::rows::solid_queue::SolidQueue) { match it { fencepost_models::locks::rows::solid_queue::SolidQueue { .. } => { } } }
fn i3529(a0: fencepost_models::process::Host, a1: fencepost_models::machine::NodeId, a2: fencepost_models::locks::rows::solid_queue::SolidQueueSettings) -> fencepost_models::locks::rows::solid_queue::SolidQueue { <fencepost_models::locks::rows::solid_queue::SolidQueue>::new(a0, a1, a2) }
fn i3530() where fencepost_models::locks::rows::solid_queue::SolidQueue: fencepost_models::locks::Lock + std::marker::Unpin {}
use fencepost_models::shop::buyer::two_locks::TwoLocks as _;
fn i3532<L>(it: &fencepost_models::shop::buyer::two_locks::TwoLocks<L>) { match it { fencepost_models::shop::buyer::two_locks::TwoLocks { stock: f0, second: f1, second_first: f2 } => { let _: *const L = f0; let _: *const L = f1; let _: *const bool = f2; } } }
use fencepost_models::shop::buyer::two_locks::buy_with_two as _;
async fn i3534<L: fencepost_models::locks::Lock>(a0: fencepost_models::process::Host, a1: fencepost_models::shop::buyer::two_locks::TwoLocks<L>, a2: fencepost_models::shop::buyer::ShopAddress, a3: fencepost_models::shop::buyer::BuyerSettings, a4: fencepost_models::shop::LockUse) { fencepost_models::shop::buyer::two_locks::buy_with_two::<L>(a0, a1, a2, a3, a4).await }
fn i3535<'s>(a0: &'s mut fencepost_models::zookeeper::jute::door::Door, a1: &mut std::vec::Vec<u8>) -> std::result::Result<std::option::Option<fencepost_models::message::Message>, fencepost_models::zookeeper::jute::door::HangUp> { <fencepost_models::zookeeper::jute::door::Door>::next_message(a0, a1) }
fn i3536<'s>(a0: &'s mut fencepost_models::zookeeper::jute::door::Door, a1: &fencepost_models::message::Message, a2: &mut std::vec::Vec<u8>) -> std::result::Result<(), fencepost_models::zookeeper::jute::door::NotForClients> { <fencepost_models::zookeeper::jute::door::Door>::encode_message(a0, a1, a2) }
use fencepost_models::zookeeper::jute::door::HangUp as _;
fn i3538(it: &fencepost_models::zookeeper::jute::door::HangUp) { match it { fencepost_models::zookeeper::jute::door::HangUp {  } => { } } }
fn i3539() where fencepost_models::zookeeper::jute::door::HangUp: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Focus as _;
fn i3541(it: &fencepost_faults::Focus) { match it { fencepost_faults::Focus { grantors: f0, grants: f1, opens: f2, timeouts: f3, operator: f4, .. } => { let _: *const std::vec::Vec<std::string::String> = f0; let _: *const std::vec::Vec<&'static str> = f1; let _: *const std::time::Duration = f2; let _: *const std::vec::Vec<std::time::Duration> = f3; let _: *const std::option::Option<(std::string::String,std::vec::Vec<&'static str>,)> = f4; } } }
fn i3542() where fencepost_faults::Focus: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3543<'s>(a0: &'s fencepost_faults::RandomFaults, a1: &mut fencepost_faults::Plan, a2: &mut (impl fencepost_faults::Choices), a3: &fencepost_faults::Stage, a4: std::option::Option<fencepost_faults::FaultTargets>) { <fencepost_faults::RandomFaults>::add_pairs(a0, a1, a2, a3, a4) }
fn i3544<'s>(a0: &'s fencepost_faults::RandomFaults, a1: &mut (impl fencepost_faults::Choices), a2: &fencepost_faults::Stage, a3: fencepost_faults::FaultTargets) -> fencepost_faults::Plan { <fencepost_faults::RandomFaults>::draw_on(a0, a1, a2, a3) }
fn i3545<'s>(a0: &'s fencepost_faults::RandomFaults, a1: &mut (impl fencepost_faults::Choices), a2: &fencepost_faults::Stage, a3: &fencepost_faults::Focus, a4: std::option::Option<fencepost_faults::FaultTargets>) -> fencepost_faults::Plan { <fencepost_faults::RandomFaults>::draw_focused(a0, a1, a2, a3, a4) }
fn i3546(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::EmptyDisk {  } => { } _ => {} } }
fn i3547(it: &fencepost_faults::FaultKind) { match it { fencepost_faults::FaultKind::Suspend {  } => { } _ => {} } }
const i3548: [fencepost_faults::FaultKind; 14] = <fencepost_faults::FaultKind>::ALL;
const fn i3549(a0: fencepost_faults::FaultKind) -> &'static str { <fencepost_faults::FaultKind>::short(a0) }
const fn i3550(a0: fencepost_faults::FaultKind) -> bool { <fencepost_faults::FaultKind>::is_usual(a0) }
const fn i3551(a0: fencepost_faults::FaultKind) -> fencepost_faults::FaultKind { <fencepost_faults::FaultKind>::in_files(a0) }
const fn i3552(a0: fencepost_faults::FaultKind) -> bool { <fencepost_faults::FaultKind>::is_of_links(a0) }
const fn i3553(a0: fencepost_faults::FaultKind) -> (&'static str,&'static str,&'static str,) { <fencepost_faults::FaultKind>::hit(a0) }
fn i3554(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::EmptyDisk { node: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i3555(it: &fencepost_faults::Action) { match it { fencepost_faults::Action::Suspend { node: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i3556<'s>(a0: &'s fencepost_faults::Action, a1: impl std::ops::FnMut(&str) -> std::string::String) -> fencepost_faults::Action { <fencepost_faults::Action>::renamed(a0, a1) }
fn i3557() where fencepost_faults::Groups: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::HOLDER as _;
const i3559: &str = fencepost_faults::HOLDER;
use fencepost_faults::REQUESTER as _;
const i3561: &str = fencepost_faults::REQUESTER;
fn i3562() where fencepost_faults::Trigger: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::FaultTargets as _;
fn i3564(it: &fencepost_faults::FaultTargets) { match it { fencepost_faults::FaultTargets::Clients {  } => { } _ => {} } }
fn i3565(it: &fencepost_faults::FaultTargets) { match it { fencepost_faults::FaultTargets::Servers {  } => { } _ => {} } }
const fn i3566(a0: fencepost_faults::FaultTargets) -> &'static str { <fencepost_faults::FaultTargets>::as_str(a0) }
fn i3567() where fencepost_faults::FaultTargets: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3568<'s>(a0: &'s fencepost_faults::Stage, a1: &[fencepost_faults::FaultKind]) -> std::vec::Vec<fencepost_faults::Fault> { <fencepost_faults::Stage>::menu_of(a0, a1) }
fn i3569<'s>(a0: &'s fencepost_faults::Stage, a1: fencepost_faults::FaultTargets) -> std::vec::Vec<std::string::String> { <fencepost_faults::Stage>::group(a0, a1) }
fn i3570<'s>(a0: &'s fencepost_faults::Stage, a1: fencepost_faults::FaultTargets) -> std::vec::Vec<fencepost_faults::FaultKind> { <fencepost_faults::Stage>::kinds_on(a0, a1) }
use fencepost_faults::toml::fault_keys as _;
fn i3572(a0: fencepost_faults::FaultKind) -> std::vec::Vec<fencepost_faults::toml::Row> { fencepost_faults::toml::fault_keys(a0) }
use fencepost_faults::toml::trigger_keys as _;
fn i3574() -> std::vec::Vec<fencepost_faults::toml::Row> { fencepost_faults::toml::trigger_keys() }
use fencepost_faults::toml::Keys as _;
fn i3576<'k, 'a>(it: &fencepost_faults::toml::Keys<'k, 'a>) { match it { fencepost_faults::toml::Keys { .. } => { } } }
fn i3577<'k, 'a>(a0: &'k mut fencepost_faults::toml::Table<'a>) -> fencepost_faults::toml::Keys<'k, 'a> { <fencepost_faults::toml::Keys<'k, 'a>>::reading(a0) }
fn i3578<'s, 'k, 'a, T: fencepost_faults::toml::Type>(a0: &'s mut fencepost_faults::toml::Keys<'k, 'a>, a1: &'static str, a2: &'static str, a3: T, a4: &mut T::Value) { <fencepost_faults::toml::Keys<'k, 'a>>::key::<T>(a0, a1, a2, a3, a4) }
fn i3579<'s, 'k, 'a, T: fencepost_faults::toml::Type>(a0: &'s mut fencepost_faults::toml::Keys<'k, 'a>, a1: &'static str, a2: &'static str, a3: T, a4: &mut T::Value) { <fencepost_faults::toml::Keys<'k, 'a>>::shown::<T>(a0, a1, a2, a3, a4) }
fn i3580<'s, 'k, 'a, T: fencepost_faults::toml::Type>(a0: &'s mut fencepost_faults::toml::Keys<'k, 'a>, a1: &'static str, a2: &'static str, a3: T, a4: &mut T::Value, a5: &str) { <fencepost_faults::toml::Keys<'k, 'a>>::required::<T>(a0, a1, a2, a3, a4, a5) }
fn i3581<'s, 'k, 'a>(a0: &'s fencepost_faults::toml::Keys<'k, 'a>, a1: &[&str]) -> bool { <fencepost_faults::toml::Keys<'k, 'a>>::has_refused(a0, a1) }
fn i3582<'s, 'k, 'a>(a0: &'s fencepost_faults::toml::Keys<'k, 'a>) -> bool { <fencepost_faults::toml::Keys<'k, 'a>>::has_refused_any(a0) }
fn i3583<'k, 'a>(_: &fencepost_faults::toml::Keys<'k, 'a>) { fn has<'k, 'a, X: std::marker::Unpin>() {} has::<fencepost_faults::toml::Keys<'k, 'a>>() }
fn i3584<'k, 'a>(_: &fencepost_faults::toml::Keys<'k, 'a>) { fn has<'k, 'a, X: std::fmt::Debug>() {} has::<fencepost_faults::toml::Keys<'k, 'a>>() }
use fencepost_faults::toml::Row as _;
fn i3586(it: &fencepost_faults::toml::Row) { match it { fencepost_faults::toml::Row { name: f0, meaning: f1, accepts: f2, value: f3, is_always_written: f4, is_required: f5, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const fencepost_faults::toml::Accepts = f2; let _: *const std::option::Option<std::string::String> = f3; let _: *const bool = f4; let _: *const bool = f5; } } }
fn i3587(a0: impl std::ops::FnOnce(&mut fencepost_faults::toml::Keys<'_, '_>)) -> std::vec::Vec<fencepost_faults::toml::Row> { <fencepost_faults::toml::Row>::list(a0) }
fn i3588() where fencepost_faults::toml::Row: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::written as _;
fn i3590(a0: &[fencepost_faults::toml::Row], a1: &[fencepost_faults::toml::Row]) -> std::string::String { fencepost_faults::toml::written(a0, a1) }
use fencepost_faults::toml::Node as _;
fn i3592<'n>(it: &fencepost_faults::toml::Node<'n>) { match it { fencepost_faults::toml::Node { 0: f0 } => { let _: *const fencepost_faults::toml::Nodes<'n> = f0; } } }
fn i3593<'n>(_: &fencepost_faults::toml::Node<'n>) { fn has<'n, X: std::marker::Send>() {} has::<fencepost_faults::toml::Node<'n>>() }
fn i3594<'n>(_: &fencepost_faults::toml::Node<'n>) { fn has<'n, X: std::marker::Sync>() {} has::<fencepost_faults::toml::Node<'n>>() }
fn i3595<'n>(_: &fencepost_faults::toml::Node<'n>) { fn has<'n, X: std::marker::Unpin>() {} has::<fencepost_faults::toml::Node<'n>>() }
fn i3596<'n>(_: &fencepost_faults::toml::Node<'n>) { fn has<'n, X: std::clone::Clone>() {} has::<fencepost_faults::toml::Node<'n>>() }
fn i3597<'n>(_: &fencepost_faults::toml::Node<'n>) { fn has<'n, X: std::marker::Copy>() {} has::<fencepost_faults::toml::Node<'n>>() }
fn i3598<'n>(_: &fencepost_faults::toml::Node<'n>) { fn has<'n, X: std::fmt::Debug>() {} has::<fencepost_faults::toml::Node<'n>>() }
fn i3599(_: &fencepost_faults::toml::Node<'_>) { fn has<X: fencepost_faults::toml::Type>() {} has::<fencepost_faults::toml::Node<'_>>() }
const fn i3600<'n>(a0: fencepost_faults::toml::Nodes<'n>) -> fencepost_faults::toml::Nodes<'n> { <fencepost_faults::toml::Nodes<'n>>::with_any_message(a0) }
use fencepost_faults::toml::same_name as _;
fn i3602<'a, I>(a0: &str, a1: I) -> std::option::Option<&'a str> where I: std::iter::IntoIterator<Item = &'a str, IntoIter: std::clone::Clone> { fencepost_faults::toml::same_name::<I>(a0, a1) }
use fencepost_faults::toml::parse_redis_size as _;
fn i3604(a0: &str) -> std::result::Result<u64, fencepost_faults::toml::QuantityError> { fencepost_faults::toml::parse_redis_size(a0) }
use fencepost_faults::toml::Accepts as _;
fn i3606(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Switch {  } => { } _ => {} } }
fn i3607(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Number { least: f0, most: f1 } => { let _: *const i128 = f0; let _: *const i128 = f1; } _ => {} } }
fn i3608(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Time { least: f0, most: f1, unit: f2 } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; let _: *const std::option::Option<&'static str> = f2; } _ => {} } }
fn i3609(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Times {  } => { } _ => {} } }
fn i3610(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Size { least: f0, most: f1 } => { let _: *const u64 = f0; let _: *const u64 = f1; } _ => {} } }
fn i3611(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Name { 0: f0 } => { let _: *const std::vec::Vec<&'static str> = f0; } _ => {} } }
fn i3612(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Names { 0: f0 } => { let _: *const std::vec::Vec<&'static str> = f0; } _ => {} } }
fn i3613(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Text { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i3614(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Texts { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i3615(it: &fencepost_faults::toml::Accepts) { match it { fencepost_faults::toml::Accepts::Other { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i3616() where fencepost_faults::toml::Accepts: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::AllOf as _;
fn i3618<T>(it: &fencepost_faults::toml::AllOf<T>) { match it { fencepost_faults::toml::AllOf { 0: f0, 1: f1 } => { let _: *const &'static str = f0; let _: *const std::vec::Vec<(&'static str,T,)> = f1; } } }
fn i3619<T: std::fmt::Debug>(_: &fencepost_faults::toml::AllOf<T>) { fn has<T: std::fmt::Debug, X: std::fmt::Debug>() {} has::<T, fencepost_faults::toml::AllOf<T>>() }
fn i3620<T: std::clone::Clone + std::cmp::PartialEq>(_: &fencepost_faults::toml::AllOf<T>) { fn has<T: std::clone::Clone + std::cmp::PartialEq, X: fencepost_faults::toml::Type>() {} has::<T, fencepost_faults::toml::AllOf<T>>() }
use fencepost_faults::toml::Maybe as _;
fn i3622<T>(it: &fencepost_faults::toml::Maybe<T>) { match it { fencepost_faults::toml::Maybe { 0: f0 } => { let _: *const T = f0; } } }
fn i3623<T: std::clone::Clone>(_: &fencepost_faults::toml::Maybe<T>) { fn has<T: std::clone::Clone, X: std::clone::Clone>() {} has::<T, fencepost_faults::toml::Maybe<T>>() }
fn i3624<T: std::marker::Copy>(_: &fencepost_faults::toml::Maybe<T>) { fn has<T: std::marker::Copy, X: std::marker::Copy>() {} has::<T, fencepost_faults::toml::Maybe<T>>() }
fn i3625<T: std::fmt::Debug>(_: &fencepost_faults::toml::Maybe<T>) { fn has<T: std::fmt::Debug, X: std::fmt::Debug>() {} has::<T, fencepost_faults::toml::Maybe<T>>() }
fn i3626<T: fencepost_faults::toml::Type>(_: &fencepost_faults::toml::Maybe<T>) { fn has<T: fencepost_faults::toml::Type, X: fencepost_faults::toml::Type>() {} has::<T, fencepost_faults::toml::Maybe<T>>() }
use fencepost_faults::toml::OneOf as _;
fn i3628<T: 'static>(it: &fencepost_faults::toml::OneOf<T>) { match it { fencepost_faults::toml::OneOf { 0: f0, 1: f1 } => { let _: *const &'static str = f0; let _: *const &'static [(&'static str,T,)] = f1; } } }
fn i3629<T: std::fmt::Debug + 'static>(_: &fencepost_faults::toml::OneOf<T>) { fn has<T: std::fmt::Debug + 'static, X: std::fmt::Debug>() {} has::<T, fencepost_faults::toml::OneOf<T>>() }
fn i3630<T: std::clone::Clone + std::cmp::PartialEq>(_: &fencepost_faults::toml::OneOf<T>) { fn has<T: std::clone::Clone + std::cmp::PartialEq, X: fencepost_faults::toml::Type>() {} has::<T, fencepost_faults::toml::OneOf<T>>() }
use fencepost_faults::toml::RedisSize as _;
fn i3632(it: &fencepost_faults::toml::RedisSize) { match it { fencepost_faults::toml::RedisSize { 0: f0 } => { let _: *const std::ops::RangeInclusive<u64> = f0; } } }
fn i3633() where fencepost_faults::toml::RedisSize: fencepost_faults::toml::Type + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Size as _;
fn i3635(it: &fencepost_faults::toml::Size) { match it { fencepost_faults::toml::Size { 0: f0 } => { let _: *const std::ops::RangeInclusive<u64> = f0; } } }
fn i3636() where fencepost_faults::toml::Size: fencepost_faults::toml::Type + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Switch as _;
fn i3638(it: &fencepost_faults::toml::Switch) { match it { fencepost_faults::toml::Switch {  } => { } } }
fn i3639() where fencepost_faults::toml::Switch: fencepost_faults::toml::Type + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Text as _;
fn i3641<T>(it: &fencepost_faults::toml::Text<T>) { match it { fencepost_faults::toml::Text { says: f0, read: f1, write: f2 } => { let _: *const &'static str = f0; let _: *const fn(&fencepost_faults::toml::Value<'_>) -> std::option::Option<T> = f1; let _: *const fn(&T) -> std::option::Option<std::string::String> = f2; } } }
fn i3642<T>(_: &fencepost_faults::toml::Text<T>) { fn has<T, X: fencepost_faults::toml::Type>() {} has::<T, fencepost_faults::toml::Text<T>>() }
use fencepost_faults::toml::Time as _;
fn i3644(it: &fencepost_faults::toml::Time) { match it { fencepost_faults::toml::Time { .. } => { } } }
const fn i3645(a0: std::time::Duration) -> fencepost_faults::toml::Time { <fencepost_faults::toml::Time>::from(a0) }
const fn i3646(a0: &'static fencepost_faults::toml::Unit) -> fencepost_faults::toml::Time { <fencepost_faults::toml::Time>::whole(a0) }
const fn i3647(a0: fencepost_faults::toml::Time, a1: std::time::Duration) -> fencepost_faults::toml::Time { <fencepost_faults::toml::Time>::up_to(a0, a1) }
fn i3648() where fencepost_faults::toml::Time: fencepost_faults::toml::Type + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Times as _;
fn i3650(it: &fencepost_faults::toml::Times) { match it { fencepost_faults::toml::Times {  } => { } } }
fn i3651() where fencepost_faults::toml::Times: fencepost_faults::toml::Type + std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::toml::Type as _;
fn i3653<'s, This: fencepost_faults::toml::Type>(a0: &'s This, a1: &fencepost_faults::toml::Value<'_>) -> std::option::Option<This::Value> { This::read(a0, a1) }
fn i3654<'s, This: fencepost_faults::toml::Type>(a0: &'s This, a1: &This::Value) -> std::option::Option<std::string::String> { This::write(a0, a1) }
fn i3655<'s, This: fencepost_faults::toml::Type>(a0: &'s This) -> fencepost_faults::toml::Accepts { This::accepts(a0) }
mod i3656 { struct Mine<X>(X); impl<X> fencepost_faults::toml::Type for Mine<X> where X: Sized { type Value = (); fn read(self: &Self, a1: &fencepost_faults::toml::Value<'_>) -> std::option::Option<Self::Value> { loop {} } fn write(self: &Self, a1: &Self::Value) -> std::option::Option<std::string::String> { loop {} } fn accepts(self: &Self) -> fencepost_faults::toml::Accepts { loop {} } } }
use fencepost_faults::toml::Unit as _;
fn i3658(it: &fencepost_faults::toml::Unit) { match it { fencepost_faults::toml::Unit { one: f0, name: f1, why: f2 } => { let _: *const std::time::Duration = f0; let _: *const &'static str = f1; let _: *const &'static str = f2; } } }
fn i3659() where fencepost_faults::toml::Unit: std::clone::Clone + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3660<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<&'a str> { <fencepost_faults::toml::Value<'a>>::as_str(a0) }
fn i3661<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>, a1: std::ops::RangeInclusive<u64>) -> std::option::Option<u64> { <fencepost_faults::toml::Value<'a>>::redis_size(a0, a1) }
fn i3662<'s, 'a>(a0: &'s fencepost_faults::toml::Value<'a>) -> std::option::Option<std::vec::Vec<fencepost_faults::toml::Value<'a>>> { <fencepost_faults::toml::Value<'a>>::names(a0) }
use fencepost::check as _;
use fencepost::corpus as _;
use fencepost::lab as _;
use fencepost::trial as _;
use fencepost::faults::Focus as _;
use fencepost::faults::HOLDER as _;
use fencepost::faults::REQUESTER as _;
use fencepost::faults::FaultTargets as _;
use fencepost::models::payload as _;
use fencepost::models::postgresql as _;
use fencepost::models::rows as _;
fn i3674(it: &fencepost::compare::RowReport) { match it { fencepost::compare::RowReport { name: f0, title: f1, recipe: f2, backend: f3, lease_ms: f4, is_lock: f5, gives_tokens: f6, unjudged: f7, cells: f8, empty: f9, quiet: f10, first: f11, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const &'static str = f2; let _: *const std::option::Option<&'static str> = f3; let _: *const std::option::Option<u64> = f4; let _: *const bool = f5; let _: *const bool = f6; let _: *const std::vec::Vec<fencepost::compare::Gap<fencepost::judge::ViolationKind>> = f7; let _: *const std::vec::Vec<fencepost::compare::Cell> = f8; let _: *const std::vec::Vec<fencepost::compare::Gap<fencepost::compare::Column>> = f9; let _: *const fencepost::compare::Quiet = f10; let _: *const std::option::Option<fencepost::compare::SeedsToFirst> = f11; } } }
use fencepost::compare::details as _;
fn i3676(a0: &fencepost::compare::CompareReport, a1: &fencepost::compare::TextOptions) -> std::string::String { fencepost::compare::details(a0, a1) }
fn i3677(_: &fencepost::check::NoQuestion) { fn has<X: std::convert::From<fencepost::counterfactual::SettingError>>() {} has::<fencepost::check::NoQuestion>() }
fn i3678(it: &fencepost::hunt::HuntReport) { match it { fencepost::hunt::HuntReport { scenario: f0, scenario_digest: f1, build: f2, part: f3, asked: f4, stop_at_first: f5, range: f6, seeds: f7, interrupted: f8, violating_seeds: f9, violations_by_kind: f10, first: f11, shrunk: f12, stories: f13, failed_seeds: f14, failures: f15, faults: f16, simulated: f17, messages: f18, events: f19, waits: f20, digest: f21, expected: f22, .. } => { let _: *const std::string::String = f0; let _: *const fencepost::world::Digest = f1; let _: *const std::option::Option<std::string::String> = f2; let _: *const std::option::Option<fencepost::hunt::Part> = f3; let _: *const std::ops::Range<u64> = f4; let _: *const bool = f5; let _: *const std::ops::Range<u64> = f6; let _: *const u64 = f7; let _: *const bool = f8; let _: *const u64 = f9; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f10; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f11; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, fencepost::hunt::ShrunkRun> = f12; let _: *const std::option::Option<fencepost::hunt::Stories> = f13; let _: *const u64 = f14; let _: *const std::vec::Vec<fencepost::hunt::FailedSeed> = f15; let _: *const std::collections::BTreeMap<fencepost_faults::FaultKind, fencepost::hunt::FaultRuns> = f16; let _: *const std::time::Duration = f17; let _: *const u64 = f18; let _: *const u64 = f19; let _: *const std::option::Option<fencepost::hunt::HuntWaits> = f20; let _: *const std::option::Option<fencepost::world::Digest> = f21; let _: *const std::option::Option<std::collections::BTreeSet<fencepost::judge::ViolationKind>> = f22; } } }
fn i3679<'s>(a0: &'s fencepost::hunt::HuntReport) -> std::option::Option<fencepost::hunt::Untested> { <fencepost::hunt::HuntReport>::untested(a0) }
use fencepost::hunt::WaitTimes as _;
fn i3681(it: &fencepost::hunt::WaitTimes) { match it { fencepost::hunt::WaitTimes { .. } => { } } }
fn i3682<'s>(a0: &'s fencepost::hunt::WaitTimes) -> u64 { <fencepost::hunt::WaitTimes>::total(a0) }
fn i3683<'s>(a0: &'s fencepost::hunt::WaitTimes, a1: u8) -> std::option::Option<std::time::Duration> { <fencepost::hunt::WaitTimes>::percentile(a0, a1) }
fn i3684<'s>(a0: &'s fencepost::hunt::WaitTimes) -> impl std::iter::Iterator<Item = (u64,u64,)> { <fencepost::hunt::WaitTimes>::classes(a0) }
fn i3685() where fencepost::hunt::WaitTimes: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Untested as _;
fn i3687(it: &fencepost::hunt::Untested) { match it { fencepost::hunt::Untested::NoFaultTried {  } => { } _ => {} } }
fn i3688(it: &fencepost::hunt::Untested) { match it { fencepost::hunt::Untested::NoFaultFired {  } => { } _ => {} } }
fn i3689() where fencepost::hunt::Untested: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::HuntWaits as _;
fn i3691(it: &fencepost::hunt::HuntWaits) { match it { fencepost::hunt::HuntWaits { grants: f0, times: f1, longest: f2, idle: f3, overtaken: f4, .. } => { let _: *const u64 = f0; let _: *const fencepost::hunt::WaitTimes = f1; let _: *const std::option::Option<fencepost::hunt::Most> = f2; let _: *const std::option::Option<fencepost::hunt::Most> = f3; let _: *const std::option::Option<fencepost::hunt::Most> = f4; } } }
fn i3692<'s>(a0: &'s fencepost::hunt::HuntWaits, a1: u8) -> std::option::Option<std::time::Duration> { <fencepost::hunt::HuntWaits>::percentile(a0, a1) }
fn i3693<'de>(_: &fencepost::hunt::HuntWaits) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::HuntWaits>() }
fn i3694() where fencepost::hunt::HuntWaits: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::hunt::Most as _;
fn i3696(it: &fencepost::hunt::Most) { match it { fencepost::hunt::Most { most: f0, seed: f1, .. } => { let _: *const u64 = f0; let _: *const u64 = f1; } } }
fn i3697<'de>(_: &fencepost::hunt::Most) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::hunt::Most>() }
fn i3698() where fencepost::hunt::Most: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3699(_: &fencepost::check::CheckError) { fn has<X: std::convert::From<fencepost::hunt::HuntError>>() {} has::<fencepost::check::CheckError>() }
fn i3700(it: &fencepost::judge::Hold) { match it { fencepost::judge::Hold { node: f0, thread: f1, lock: f2, number: f3, token: f4, reentered: f5, shared: f6, permits: f7, granted: f8, begin: f9, from: f10, end: f11, until: f12, ended_by: f13, .. } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u32 = f1; let _: *const fencepost_models::note::Name = f2; let _: *const u32 = f3; let _: *const std::option::Option<u64> = f4; let _: *const bool = f5; let _: *const bool = f6; let _: *const std::option::Option<u32> = f7; let _: *const fencepost::world::history::RecordId = f8; let _: *const fencepost::world::history::RecordId = f9; let _: *const fencepost::world::SimTime = f10; let _: *const fencepost::world::history::RecordId = f11; let _: *const fencepost::world::SimTime = f12; let _: *const fencepost::judge::HoldEnd = f13; } } }
const fn i3701<'s>(a0: &'s fencepost::judge::Hold, a1: &fencepost::judge::Hold) -> bool { <fencepost::judge::Hold>::excludes(a0, a1) }
fn i3702(it: &fencepost::judge::JudgeSettings) { match it { fencepost::judge::JudgeSettings { stuck_after: f0, max_wait: f1, job_every: f2, locks: f3, invariants: f4, .. } => { let _: *const std::time::Duration = f0; let _: *const std::option::Option<std::time::Duration> = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const fencepost::judge::LockHome = f3; let _: *const std::vec::Vec<fencepost::judge::Invariant> = f4; } } }
fn i3703(it: &fencepost::judge::Verdict) { match it { fencepost::judge::Verdict { violations: f0, unjudged: f1, books: f2, max_holders: f3, waits: f4, .. } => { let _: *const std::vec::Vec<fencepost::judge::Violation> = f0; let _: *const std::vec::Vec<fencepost::judge::Unjudged> = f1; let _: *const fencepost::judge::Books = f2; let _: *const usize = f3; let _: *const fencepost::judge::Waits = f4; } } }
fn i3704(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::LongWait {  } => { } _ => {} } }
fn i3705(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::Deadlock {  } => { } _ => {} } }
fn i3706(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::TornRead {  } => { } _ => {} } }
fn i3707(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::JobRanTwice {  } => { } _ => {} } }
fn i3708(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::JobMissed {  } => { } _ => {} } }
fn i3709(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::TooManyHolders {  } => { } _ => {} } }
const i3710: &'static [fencepost::judge::ViolationKind] = <fencepost::judge::ViolationKind>::BUILT_IN;
fn i3711(a0: &str) -> std::option::Option<fencepost::judge::ViolationKind> { <fencepost::judge::ViolationKind>::built_in(a0) }
use fencepost::judge::LongestWait as _;
fn i3713(it: &fencepost::judge::LongestWait) { match it { fencepost::judge::LongestWait { node: f0, thread: f1, length: f2, is_granted: f3, .. } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u32 = f1; let _: *const std::time::Duration = f2; let _: *const bool = f3; } } }
fn i3714() where fencepost::judge::LongestWait: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Overtaken as _;
fn i3716(it: &fencepost::judge::Overtaken) { match it { fencepost::judge::Overtaken { node: f0, thread: f1, times: f2, .. } => { let _: *const fencepost_models::machine::NodeId = f0; let _: *const u32 = f1; let _: *const u64 = f2; } } }
fn i3717() where fencepost::judge::Overtaken: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Waits as _;
fn i3719(it: &fencepost::judge::Waits) { match it { fencepost::judge::Waits { grants: f0, lengths: f1, longest: f2, idle: f3, overtaken: f4, .. } => { let _: *const u64 = f0; let _: *const std::vec::Vec<std::time::Duration> = f1; let _: *const std::option::Option<fencepost::judge::LongestWait> = f2; let _: *const std::time::Duration = f3; let _: *const std::option::Option<fencepost::judge::Overtaken> = f4; } } }
fn i3720<'s>(a0: &'s fencepost::judge::Waits) -> std::option::Option<std::time::Duration> { <fencepost::judge::Waits>::median(a0) }
fn i3721() where fencepost::judge::Waits: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::FaultTargets as _;
fn i3723(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::Release { recipe: f0, command: f1, version: f2, fitting: f3 } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const &'static str = f2; let _: *const std::string::String = f3; } _ => {} } }
fn i3724(_: &fencepost::check::NoQuestion) { fn has<X: std::convert::From<fencepost::scenario::InvalidScenario>>() {} has::<fencepost::check::NoQuestion>() }
use fencepost::scenario::SCHEMA_FILE as _;
const i3726: &str = fencepost::scenario::SCHEMA_FILE;
use fencepost::scenario::first as _;
fn i3728(a0: &fencepost::scenario::Recipe, a1: std::option::Option<&fencepost::scenario::Backend>, a2: &str) -> std::string::String { fencepost::scenario::first(a0, a1, a2) }
use fencepost::scenario::reference as _;
fn i3730() -> std::string::String { fencepost::scenario::reference() }
use fencepost::scenario::schema as _;
fn i3732() -> serde_json::Value { fencepost::scenario::schema() }
use fencepost::scenario::Task as _;
fn i3734(it: &fencepost::scenario::Task) { match it { fencepost::scenario::Task { text: f0, hint: f1, shows: f2, avoids: f3, most_faults: f4, keeps: f5, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::vec::Vec<fencepost::judge::ViolationKind> = f2; let _: *const std::vec::Vec<fencepost::judge::ViolationKind> = f3; let _: *const std::option::Option<u32> = f4; let _: *const std::vec::Vec<std::string::String> = f5; } } }
fn i3735() where fencepost::scenario::Task: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Section as _;
fn i3737(it: &fencepost::scenario::Section) { match it { fencepost::scenario::Section { path: f0, is_list: f1, meaning: f2, form: f3, keys: f4, .. } => { let _: *const &'static str = f0; let _: *const bool = f1; let _: *const &'static str = f2; let _: *const std::option::Option<(&'static str,&'static str,)> = f3; let _: *const std::vec::Vec<fencepost_faults::toml::Row> = f4; } } }
fn i3738() where fencepost::scenario::Section: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::sections as _;
fn i3740() -> std::vec::Vec<fencepost::scenario::Section> { fencepost::scenario::sections() }
use fencepost::scenario::PostgreSql as _;
fn i3742(it: &fencepost::scenario::PostgreSql) { match it { fencepost::scenario::PostgreSql { replicas: f0, server: f1, keepalive: f2, pooler: f3, pool: f4, .. } => { let _: *const u16 = f0; let _: *const fencepost_models::postgresql::ServerSettings = f1; let _: *const fencepost::world::Keepalive = f2; let _: *const std::option::Option<fencepost_models::postgresql::PoolMode> = f3; let _: *const fencepost_models::postgresql::PoolerSettings = f4; } } }
const i3743: u16 = <fencepost::scenario::PostgreSql>::MAX_REPLICAS;
fn i3744<'s>(a0: &'s fencepost::scenario::PostgreSql, a1: std::option::Option<fencepost_models::postgresql::Stock>, a2: &mut fencepost::world::World) -> std::vec::Vec<fencepost_models::machine::NodeId> { <fencepost::scenario::PostgreSql>::add(a0, a1, a2) }
fn i3745() where fencepost::scenario::PostgreSql: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3746(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::Rows { 0: f0 } => { let _: *const fencepost_models::rows::RowsSettings = f0; } _ => {} } }
fn i3747(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::PostgreSql { 0: f0 } => { let _: *const fencepost::scenario::PostgreSql = f0; } _ => {} } }
fn i3748() -> [fencepost::scenario::Backend; 8] { <fencepost::scenario::Backend>::all() }
fn i3749(a0: &str) -> std::option::Option<fencepost::scenario::Backend> { <fencepost::scenario::Backend>::named(a0) }
const fn i3750<'s>(a0: &'s fencepost::scenario::Backend) -> std::option::Option<&'static str> { <fencepost::scenario::Backend>::product(a0) }
const fn i3751<'s>(a0: &'s fencepost::scenario::Backend) -> std::option::Option<fencepost::scenario::Version> { <fencepost::scenario::Backend>::current_version(a0) }
fn i3752<'s>(a0: &'s fencepost::scenario::Backend) -> std::vec::Vec<fencepost::scenario::Version> { <fencepost::scenario::Backend>::versions(a0) }
fn i3753<'s>(a0: &'s fencepost::scenario::Backend) -> usize { <fencepost::scenario::Backend>::masters(a0) }
fn i3754<'s>(a0: &'s fencepost::scenario::Backend) -> bool { <fencepost::scenario::Backend>::waits_for_disk(a0) }
const fn i3755<'s>(a0: &'s fencepost::scenario::Backend) -> bool { <fencepost::scenario::Backend>::is_served(a0) }
use fencepost::scenario::Deployment as _;
fn i3757(it: &fencepost::scenario::Deployment) { match it { fencepost::scenario::Deployment { version: f0, save: f1, .. } => { let _: *const std::option::Option<fencepost::scenario::Version> = f0; let _: *const std::option::Option<fencepost_models::redis::SavePoints> = f1; } } }
const fn i3758<'s>(a0: &'s fencepost::scenario::Deployment) -> std::option::Option<fencepost_models::redis::Release> { <fencepost::scenario::Deployment>::redis(a0) }
fn i3759<'s>(a0: &'s fencepost::scenario::Deployment) -> fencepost_models::zookeeper::Release { <fencepost::scenario::Deployment>::zookeeper(a0) }
fn i3760() where fencepost::scenario::Deployment: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Version as _;
fn i3762(it: &fencepost::scenario::Version) { match it { fencepost::scenario::Version::Redis { 0: f0 } => { let _: *const fencepost_models::redis::Release = f0; } _ => {} } }
fn i3763(it: &fencepost::scenario::Version) { match it { fencepost::scenario::Version::ZooKeeper { 0: f0 } => { let _: *const fencepost_models::zookeeper::Release = f0; } _ => {} } }
fn i3764() -> impl std::iter::Iterator<Item = fencepost::scenario::Version> + std::clone::Clone { <fencepost::scenario::Version>::all() }
fn i3765(a0: &str) -> std::option::Option<fencepost::scenario::Version> { <fencepost::scenario::Version>::named(a0) }
const fn i3766(a0: fencepost::scenario::Version) -> &'static str { <fencepost::scenario::Version>::as_str(a0) }
const fn i3767(a0: fencepost::scenario::Version) -> &'static str { <fencepost::scenario::Version>::product(a0) }
fn i3768() where fencepost::scenario::Version: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3769(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::LeaseRow { 0: f0 } => { let _: *const fencepost_models::locks::lease_row::LeaseRowSettings = f0; } _ => {} } }
fn i3770(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::LockRegistry { 0: f0 } => { let _: *const fencepost_models::locks::lock_registry::LockRegistrySettings = f0; } _ => {} } }
fn i3771(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::LeaderLatch { 0: f0 } => { let _: *const fencepost_models::locks::curator::LeaderLatchSettings = f0; } _ => {} } }
fn i3772(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::LeaderSelector { 0: f0 } => { let _: *const fencepost_models::locks::curator::LeaderSelectorSettings = f0; } _ => {} } }
fn i3773(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::EphemeralNode { 0: f0 } => { let _: *const fencepost_models::locks::zookeeper::EphemeralNodeSettings = f0; } _ => {} } }
fn i3774(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedissonReadWrite { 0: f0 } => { let _: *const fencepost_models::locks::redisson::RedissonSettings = f0; } _ => {} } }
fn i3775(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::CuratorReadWrite { 0: f0 } => { let _: *const fencepost_models::locks::curator::CuratorReadWriteSettings = f0; } _ => {} } }
fn i3776(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedissonSpin { 0: f0 } => { let _: *const fencepost_models::locks::redisson::spin::SpinLockSettings = f0; } _ => {} } }
fn i3777(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedissonFair { 0: f0 } => { let _: *const fencepost_models::locks::redisson::fair::FairLockSettings = f0; } _ => {} } }
fn i3778(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedisPy { 0: f0 } => { let _: *const fencepost_models::locks::redis::redis_py::RedisPySettings = f0; } _ => {} } }
fn i3779(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::NodeRedlock { 0: f0 } => { let _: *const fencepost_models::locks::redlock::node::NodeRedlockSettings = f0; } _ => {} } }
fn i3780(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::RedisSemaphore { 0: f0 } => { let _: *const fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings = f0; } _ => {} } }
fn i3781(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::CuratorSemaphore { 0: f0 } => { let _: *const fencepost_models::locks::curator::CuratorSemaphoreSettings = f0; } _ => {} } }
fn i3782(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::PgAdvisory { 0: f0 } => { let _: *const fencepost_models::locks::postgresql::PgLockSettings = f0; } _ => {} } }
fn i3783(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::PgRow { 0: f0 } => { let _: *const fencepost_models::locks::postgresql::PgLockSettings = f0; } _ => {} } }
fn i3784(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SetNxGetDel { 0: f0 } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; } _ => {} } }
fn i3785(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SetNxRenewed { 0: f0 } => { let _: *const fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings = f0; } _ => {} } }
fn i3786(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SetNxIfeq { 0: f0 } => { let _: *const fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings = f0; } _ => {} } }
fn i3787(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::ShedLock { 0: f0 } => { let _: *const fencepost_models::locks::shedlock::ShedLockSettings = f0; } _ => {} } }
fn i3788(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::Quartz { 0: f0 } => { let _: *const fencepost_models::locks::rows::quartz::QuartzSettings = f0; } _ => {} } }
fn i3789(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::SolidQueue { 0: f0 } => { let _: *const fencepost_models::locks::rows::solid_queue::SolidQueueSettings = f0; } _ => {} } }
fn i3790(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::KubernetesLease { 0: f0 } => { let _: *const fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings = f0; } _ => {} } }
fn i3791(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::DynamoDbLock { 0: f0 } => { let _: *const fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings = f0; } _ => {} } }
fn i3792(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::S3Lock { 0: f0 } => { let _: *const fencepost_models::locks::rows::s3::S3LockSettings = f0; } _ => {} } }
fn i3793(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::LaravelSchedule { 0: f0 } => { let _: *const fencepost_models::locks::laravel_schedule::LaravelScheduleSettings = f0; } _ => {} } }
fn i3794() -> [fencepost::scenario::Recipe; 37] { <fencepost::scenario::Recipe>::all() }
fn i3795(a0: &str) -> std::option::Option<fencepost::scenario::Recipe> { <fencepost::scenario::Recipe>::named(a0) }
const fn i3796<'s>(a0: &'s fencepost::scenario::Recipe) -> bool { <fencepost::scenario::Recipe>::is_read_write(a0) }
const fn i3797<'s>(a0: &'s fencepost::scenario::Recipe) -> bool { <fencepost::scenario::Recipe>::waits(a0) }
const fn i3798<'s>(a0: &'s fencepost::scenario::Recipe) -> &'static str { <fencepost::scenario::Recipe>::lease_key(a0) }
fn i3799<'s>(a0: &'s fencepost::scenario::Recipe) -> std::vec::Vec<fencepost::scenario::Backend> { <fencepost::scenario::Recipe>::backends(a0) }
fn i3800(it: &fencepost::scenario::Scenario) { match it { fencepost::scenario::Scenario { title: f0, explain: f1, seed: f2, duration: f3, backend: f4, deployment: f5, lock: f6, shop: f7, load: f8, network: f9, faults: f10, random_faults: f11, random_on: f12, random_focused: f13, random_pairs: f14, limits: f15, stuck_after: f16, max_wait: f17, invariants: f18, expect: f19, tasks: f20, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const u64 = f2; let _: *const std::time::Duration = f3; let _: *const std::option::Option<fencepost::scenario::Backend> = f4; let _: *const fencepost::scenario::Deployment = f5; let _: *const fencepost::scenario::Recipe = f6; let _: *const fencepost::scenario::Shop = f7; let _: *const std::option::Option<fencepost_models::load::LoadSettings> = f8; let _: *const fencepost::scenario::NetworkSettings = f9; let _: *const fencepost_faults::Plan = f10; let _: *const std::option::Option<fencepost_faults::RandomFaults> = f11; let _: *const std::option::Option<fencepost_faults::FaultTargets> = f12; let _: *const bool = f13; let _: *const bool = f14; let _: *const fencepost::world::Limits = f15; let _: *const std::option::Option<std::time::Duration> = f16; let _: *const std::option::Option<std::time::Duration> = f17; let _: *const std::vec::Vec<fencepost::judge::Invariant> = f18; let _: *const std::option::Option<std::collections::BTreeSet<fencepost::judge::ViolationKind>> = f19; let _: *const std::vec::Vec<fencepost::scenario::Task> = f20; } } }
fn i3801<'s>(a0: &'s fencepost::scenario::Scenario) -> std::vec::Vec<fencepost_faults::FaultKind> { <fencepost::scenario::Scenario>::fault_kinds(a0) }
fn i3802<'s>(a0: &'s fencepost::scenario::Scenario) -> std::option::Option<fencepost::scenario::Version> { <fencepost::scenario::Scenario>::version(a0) }
fn i3803<'s>(a0: &'s fencepost::scenario::Scenario) -> u16 { <fencepost::scenario::Scenario>::readers(a0) }
fn i3804(it: &fencepost::scenario::Shop) { match it { fencepost::scenario::Shop { stock: f0, buyers: f1, readers: f2, fencing: f3, order_id: f4, opens: f5, buyer: f6, lock_use: f7, .. } => { let _: *const u64 = f0; let _: *const u16 = f1; let _: *const std::option::Option<u16> = f2; let _: *const fencepost_models::shop::Fencing = f3; let _: *const bool = f4; let _: *const std::option::Option<std::time::Duration> = f5; let _: *const fencepost_models::shop::buyer::BuyerSettings = f6; let _: *const fencepost_models::shop::LockUse = f7; } } }
fn i3805(a0: &fencepost::scenario::Recipe) -> fencepost::scenario::Shop { <fencepost::scenario::Shop>::for_lock(a0) }
fn i3806() where fencepost::world::Digest: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3807<'s>(a0: &'s mut fencepost::world::Disk) { <fencepost::world::Disk>::replace(a0) }
fn i3808(it: &fencepost::world::LimitReached) { match it { fencepost::world::LimitReached::NoMemory { seed: f0, taken: f1, simulated: f2 } => { let _: *const u64 = f0; let _: *const u64 = f1; let _: *const std::time::Duration = f2; } _ => {} } }
use fencepost::world::Keepalive as _;
fn i3810(it: &fencepost::world::Keepalive) { match it { fencepost::world::Keepalive { idle: f0, interval: f1, count: f2, .. } => { let _: *const std::time::Duration = f0; let _: *const std::time::Duration = f1; let _: *const u8 = f2; } } }
const fn i3811<'s>(a0: &'s fencepost::world::Keepalive) -> std::time::Duration { <fencepost::world::Keepalive>::gives_up_after(a0) }
fn i3812() where fencepost::world::Keepalive: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::world::Role as _;
fn i3814<'s>(a0: &'s mut fencepost::world::World, a1: fencepost_models::machine::NodeId, a2: fencepost::world::Keepalive) { <fencepost::world::World>::set_keepalive(a0, a1, a2) }
fn i3815(it: &fencepost::world::RunError) { match it { fencepost::world::RunError::NeedsMadsim {  } => { } _ => {} } }
fn i3816(_: &fencepost::trial::TrialError) { fn has<X: std::convert::From<fencepost::world::RunError>>() {} has::<fencepost::trial::TrialError>() }
use fencepost::check::KnownLock as _;
fn i3818(it: &fencepost::check::KnownLock) { match it { fencepost::check::KnownLock { name: f0, also: f1, library: f2, lock: f3, version: f4, language: f5, source: f6, on: f7, recipe: f8, keys: f9, options: f10, fixed: f11, follows: f12, has_token: f13, differs: f14, unverified: f15, missing: f16, .. } => { let _: *const std::string::String = f0; let _: *const std::vec::Vec<std::string::String> = f1; let _: *const std::string::String = f2; let _: *const std::string::String = f3; let _: *const std::string::String = f4; let _: *const std::string::String = f5; let _: *const std::string::String = f6; let _: *const std::vec::Vec<std::string::String> = f7; let _: *const std::option::Option<std::string::String> = f8; let _: *const std::string::String = f9; let _: *const std::collections::BTreeMap<std::string::String, std::string::String> = f10; let _: *const std::vec::Vec<std::string::String> = f11; let _: *const std::collections::BTreeMap<std::string::String, u32> = f12; let _: *const bool = f13; let _: *const std::vec::Vec<std::string::String> = f14; let _: *const std::vec::Vec<std::string::String> = f15; let _: *const std::option::Option<std::string::String> = f16; } } }
fn i3819<'s>(a0: &'s fencepost::check::KnownLock) -> impl std::iter::Iterator<Item = &'s str> { <fencepost::check::KnownLock>::names(a0) }
fn i3820<'de>(_: &fencepost::check::KnownLock) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::check::KnownLock>() }
fn i3821() where fencepost::check::KnownLock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::UnknownLock as _;
fn i3823(it: &fencepost::check::UnknownLock) { match it { fencepost::check::UnknownLock::Name { name: f0, similar: f1 } => { let _: *const std::string::String = f0; let _: *const std::option::Option<std::string::String> = f1; } _ => {} } }
fn i3824(it: &fencepost::check::UnknownLock) { match it { fencepost::check::UnknownLock::Servers { name: f0, servers: f1, known: f2 } => { let _: *const std::string::String = f0; let _: *const &'static str = f1; let _: *const std::string::String = f2; } _ => {} } }
fn i3825(it: &fencepost::check::UnknownLock) { match it { fencepost::check::UnknownLock::NotModelled { name: f0, missing: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i3826(_: &fencepost::check::NoQuestion) { fn has<X: std::convert::From<fencepost::check::UnknownLock>>() {} has::<fencepost::check::NoQuestion>() }
fn i3827() where fencepost::check::UnknownLock: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::known_locks as _;
fn i3829() -> std::vec::Vec<fencepost::check::KnownLock> { fencepost::check::known_locks() }
use fencepost::check::TroubleReport as _;
fn i3831(it: &fencepost::check::TroubleReport) { match it { fencepost::check::TroubleReport { kind: f0, runs: f1, hit: f2, violating: f3, harmful: f4, violations: f5, stuck_judged: f6, first_seed: f7, worst_seed: f8, median_wait_ms: f9, longest_wait_ms: f10, idle_ms: f11, failed: f12, .. } => { let _: *const fencepost::check::Trouble = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const u64 = f4; let _: *const std::collections::BTreeMap<fencepost::judge::ViolationKind, u64> = f5; let _: *const u64 = f6; let _: *const std::option::Option<u64> = f7; let _: *const std::option::Option<u64> = f8; let _: *const std::option::Option<u64> = f9; let _: *const std::option::Option<u64> = f10; let _: *const std::option::Option<u64> = f11; let _: *const u64 = f12; } } }
fn i3832<'s>(a0: &'s fencepost::check::TroubleReport) -> bool { <fencepost::check::TroubleReport>::is_judged(a0) }
fn i3833<'s>(a0: &'s fencepost::check::TroubleReport, a1: fencepost::judge::ViolationKind) -> u64 { <fencepost::check::TroubleReport>::count(a0, a1) }
fn i3834() where fencepost::check::TroubleReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Overview as _;
fn i3836(it: &fencepost::check::Overview) { match it { fencepost::check::Overview { version: f0, checks: f1, missing: f2, .. } => { let _: *const &'static str = f0; let _: *const std::vec::Vec<fencepost::check::CheckReport> = f1; let _: *const std::vec::Vec<(std::string::String,std::string::String,)> = f2; } } }
fn i3837<'s>(a0: &'s fencepost::check::Overview) -> std::string::String { <fencepost::check::Overview>::to_markdown(a0) }
fn i3838() where fencepost::check::Overview: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::overview as _;
fn i3840(a0: impl std::ops::Fn(fencepost::check::Check) -> fencepost::check::Check, a1: fencepost::check::Progress<'_>) -> std::result::Result<fencepost::check::Overview, fencepost::check::CheckError> { fencepost::check::overview(a0, a1) }
use fencepost::check::page as _;
fn i3842(a0: &fencepost::check::CheckReport) -> std::string::String { fencepost::check::page(a0) }
use fencepost::check::NoQuestion as _;
fn i3844(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Lock { 0: f0 } => { let _: *const fencepost::check::UnknownLock = f0; } _ => {} } }
fn i3845(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Option { lock: f0, name: f1, known: f2, similar: f3 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; let _: *const std::option::Option<std::string::String> = f3; } _ => {} } }
fn i3846(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Fixed { lock: f0, name: f1, known: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; } _ => {} } }
fn i3847(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Setting { 0: f0 } => { let _: *const fencepost::counterfactual::SettingError = f0; } _ => {} } }
fn i3848(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Invalid { 0: f0 } => { let _: *const fencepost::scenario::InvalidScenario = f0; } _ => {} } }
fn i3849() where fencepost::check::NoQuestion: std::convert::From<fencepost::check::UnknownLock> + std::convert::From<fencepost::counterfactual::SettingError> + std::convert::From<fencepost::scenario::InvalidScenario> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Question as _;
fn i3851(it: &fencepost::check::Question) { match it { fencepost::check::Question { lock: f0, scenario: f1, asked: f2, .. } => { let _: *const std::option::Option<fencepost::check::KnownLock> = f0; let _: *const fencepost::scenario::Scenario = f1; let _: *const std::string::String = f2; } } }
fn i3852(a0: &str, a1: std::option::Option<&fencepost::scenario::Backend>, a2: &[std::string::String]) -> std::result::Result<fencepost::check::Question, fencepost::check::NoQuestion> { <fencepost::check::Question>::about(a0, a1, a2) }
fn i3853(a0: &str, a1: &str, a2: &[std::string::String]) -> std::result::Result<fencepost::check::Question, fencepost::check::NoQuestion> { <fencepost::check::Question>::of_file(a0, a1, a2) }
fn i3854<'s>(a0: &'s fencepost::check::Question) -> &'s str { <fencepost::check::Question>::name(a0) }
fn i3855<'s>(a0: &'s fencepost::check::Question) -> bool { <fencepost::check::Question>::has_token(a0) }
fn i3856() where fencepost::check::Question: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Base as _;
fn i3858(it: &fencepost::check::Base) { match it { fencepost::check::Base { duration_ms: f0, clients: f1, max_faults: f2, .. } => { let _: *const u64 = f0; let _: *const u16 = f1; let _: *const u32 = f2; } } }
fn i3859() where fencepost::check::Base: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::CheckReport as _;
fn i3861(it: &fencepost::check::CheckReport) { match it { fencepost::check::CheckReport { lock: f0, servers: f1, safe: f2, troubles: f3, worst: f4, cures: f5, cost: f6, base: f7, seeds: f8, elapsed_ms: f9, .. } => { let _: *const fencepost::check::LockReport = f0; let _: *const &'static str = f1; let _: *const std::option::Option<bool> = f2; let _: *const std::vec::Vec<fencepost::check::TroubleReport> = f3; let _: *const std::option::Option<fencepost::check::Worst> = f4; let _: *const std::vec::Vec<fencepost::check::CureReport> = f5; let _: *const std::option::Option<fencepost::check::Cost> = f6; let _: *const fencepost::check::Base = f7; let _: *const std::ops::Range<u64> = f8; let _: *const u64 = f9; } } }
fn i3862<'s>(a0: &'s fencepost::check::CheckReport, a1: fencepost::check::Trouble) -> std::option::Option<&'s fencepost::check::TroubleReport> { <fencepost::check::CheckReport>::trouble(a0, a1) }
fn i3863<'s>(a0: &'s fencepost::check::CheckReport) -> std::string::String { <fencepost::check::CheckReport>::answer(a0) }
fn i3864() where fencepost::check::CheckReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Cost as _;
fn i3866(it: &fencepost::check::Cost) { match it { fencepost::check::Cost { latency_us: f0, messages_per_1000_grants: f1, blocked_ms: f2, crashes: f3, freed: f4, .. } => { let _: *const std::option::Option<u64> = f0; let _: *const std::option::Option<u64> = f1; let _: *const std::option::Option<u64> = f2; let _: *const u64 = f3; let _: *const u64 = f4; } } }
fn i3867() where fencepost::check::Cost: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::CureReport as _;
fn i3869(it: &fencepost::check::CureReport) { match it { fencepost::check::CureReport { change: f0, settings: f1, violating: f2, harmful: f3, runs: f4, cost: f5, .. } => { let _: *const std::string::String = f0; let _: *const std::vec::Vec<std::string::String> = f1; let _: *const u64 = f2; let _: *const u64 = f3; let _: *const u64 = f4; let _: *const fencepost::check::Cost = f5; } } }
fn i3870() where fencepost::check::CureReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::LockReport as _;
fn i3872(it: &fencepost::check::LockReport) { match it { fencepost::check::LockReport { name: f0, class: f1, library: f2, version: f3, language: f4, server: f5, recipe: f6, has_token: f7, lease_ms: f8, differs: f9, .. } => { let _: *const std::string::String = f0; let _: *const std::option::Option<std::string::String> = f1; let _: *const std::option::Option<std::string::String> = f2; let _: *const std::option::Option<std::string::String> = f3; let _: *const std::option::Option<std::string::String> = f4; let _: *const std::option::Option<&'static str> = f5; let _: *const &'static str = f6; let _: *const bool = f7; let _: *const std::option::Option<u64> = f8; let _: *const std::vec::Vec<std::string::String> = f9; } } }
fn i3873() where fencepost::check::LockReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::TextOptions as _;
fn i3875<'a>(it: &fencepost::check::TextOptions<'a>) { match it { fencepost::check::TextOptions { colour: f0, command: f1 } => { let _: *const bool = f0; let _: *const std::option::Option<&'a str> = f1; } } }
fn i3876<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::check::TextOptions<'a>>() }
fn i3877<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::check::TextOptions<'a>>() }
fn i3878<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::check::TextOptions<'a>>() }
fn i3879<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::check::TextOptions<'a>>() }
fn i3880<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost::check::TextOptions<'a>>() }
fn i3881<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::check::TextOptions<'a>>() }
fn i3882<'a>(_: &fencepost::check::TextOptions<'a>) { fn has<'a, X: std::default::Default>() {} has::<fencepost::check::TextOptions<'a>>() }
use fencepost::check::cures_text as _;
fn i3884(a0: &fencepost::check::CheckReport, a1: &fencepost::check::TextOptions<'_>) -> std::string::String { fencepost::check::cures_text(a0, a1) }
use fencepost::check::text as _;
fn i3886(a0: &fencepost::check::CheckReport, a1: &fencepost::check::TextOptions<'_>) -> std::string::String { fencepost::check::text(a0, a1) }
use fencepost::check::Trouble as _;
fn i3888(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::None {  } => { } _ => {} } }
fn i3889(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Pause {  } => { } _ => {} } }
fn i3890(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Crash {  } => { } _ => {} } }
fn i3891(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Network {  } => { } _ => {} } }
fn i3892(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Failover {  } => { } _ => {} } }
fn i3893(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Restart {  } => { } _ => {} } }
fn i3894(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Clock {  } => { } _ => {} } }
fn i3895(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Disk {  } => { } _ => {} } }
fn i3896(it: &fencepost::check::Trouble) { match it { fencepost::check::Trouble::Mixed {  } => { } _ => {} } }
const i3897: [fencepost::check::Trouble; 9] = <fencepost::check::Trouble>::ALL;
const fn i3898(a0: fencepost::check::Trouble) -> &'static str { <fencepost::check::Trouble>::as_str(a0) }
const fn i3899(a0: fencepost::check::Trouble) -> &'static str { <fencepost::check::Trouble>::label(a0) }
fn i3900(a0: fencepost::check::Trouble, a1: &fencepost::scenario::Scenario) -> std::option::Option<fencepost::scenario::Scenario> { <fencepost::check::Trouble>::apply(a0, a1) }
fn i3901() where fencepost::check::Trouble: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Worst as _;
fn i3903(it: &fencepost::check::Worst) { match it { fencepost::check::Worst { trouble: f0, seed: f1, violation: f2, sentences: f3, .. } => { let _: *const fencepost::check::Trouble = f0; let _: *const u64 = f1; let _: *const fencepost::judge::ViolationKind = f2; let _: *const std::vec::Vec<std::string::String> = f3; } } }
fn i3904() where fencepost::check::Worst: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Check as _;
fn i3906(it: &fencepost::check::Check) { match it { fencepost::check::Check { .. } => { } } }
fn i3907(a0: fencepost::check::Question) -> fencepost::check::Check { <fencepost::check::Check>::new(a0) }
const fn i3908(a0: fencepost::check::Check, a1: std::ops::Range<u64>) -> fencepost::check::Check { <fencepost::check::Check>::seeds(a0, a1) }
const fn i3909(a0: fencepost::check::Check, a1: std::num::NonZeroUsize) -> fencepost::check::Check { <fencepost::check::Check>::jobs(a0, a1) }
fn i3910<'s>(a0: &'s fencepost::check::Check) -> (u64,u64,) { <fencepost::check::Check>::runs(a0) }
fn i3911<'s>(a0: &'s fencepost::check::Check) -> std::result::Result<fencepost::check::CheckReport, fencepost::check::CheckError> { <fencepost::check::Check>::run(a0) }
fn i3912<'s>(a0: &'s fencepost::check::Check, a1: fencepost::check::Progress<'_>) -> std::result::Result<fencepost::check::CheckReport, fencepost::check::CheckError> { <fencepost::check::Check>::troubles(a0, a1) }
fn i3913<'s>(a0: &'s fencepost::check::Check, a1: &mut fencepost::check::CheckReport, a2: fencepost::check::Progress<'_>) -> std::result::Result<(), fencepost::check::CheckError> { <fencepost::check::Check>::add_cures(a0, a1, a2) }
fn i3914() where fencepost::check::Check: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::CheckError as _;
fn i3916(it: &fencepost::check::CheckError) { match it { fencepost::check::CheckError::Hunt { 0: f0 } => { let _: *const fencepost::hunt::HuntError = f0; } _ => {} } }
fn i3917(it: &fencepost::check::CheckError) { match it { fencepost::check::CheckError::Interrupted {  } => { } _ => {} } }
fn i3918() where fencepost::check::CheckError: std::convert::From<fencepost::hunt::HuntError> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Progress as _;
fn i3920<'p>(it: fencepost::check::Progress<'p>) -> &'p mut (dyn std::ops::FnMut(&fencepost::hunt::HuntReport) -> std::ops::ControlFlow<()>) { it }
use fencepost::corpus::Known as _;
fn i3922(it: &fencepost::corpus::Known) { match it { fencepost::corpus::Known { name: f0, toml: f1, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; } } }
fn i3923() where fencepost::corpus::Known: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::corpus::scenarios as _;
const fn i3925() -> &'static [fencepost::corpus::Known] { fencepost::corpus::scenarios() }
use fencepost::corpus::hunts as _;
const fn i3927() -> &'static [fencepost::corpus::Known] { fencepost::corpus::hunts() }
use fencepost::corpus::task as _;
fn i3929(a0: &str) -> std::option::Option<&'static fencepost::corpus::Known> { fencepost::corpus::task(a0) }
use fencepost::corpus::find as _;
fn i3931(a0: &str) -> std::option::Option<&'static fencepost::corpus::Known> { fencepost::corpus::find(a0) }
use fencepost::lab::Start as _;
fn i3933(it: &fencepost::lab::Start) { match it { fencepost::lab::Start { .. } => { } } }
fn i3934(a0: &str) -> std::option::Option<fencepost::lab::Start> { <fencepost::lab::Start>::known(a0) }
const fn i3935(a0: std::string::String) -> fencepost::lab::Start { <fencepost::lab::Start>::text(a0) }
fn i3936(a0: fencepost::lab::Start, a1: &str) -> fencepost::lab::Start { <fencepost::lab::Start>::named(a0, a1) }
fn i3937<'de>(_: &fencepost::lab::Start) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::lab::Start>() }
fn i3938() where fencepost::lab::Start: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::lab::Lab as _;
fn i3940(it: &fencepost::lab::Lab) { match it { fencepost::lab::Lab { .. } => { } } }
fn i3941(a0: std::net::SocketAddr, a1: fencepost::lab::Start) -> std::result::Result<fencepost::lab::Lab, fencepost::lab::LabError> { <fencepost::lab::Lab>::open(a0, a1) }
const fn i3942<'s>(a0: &'s fencepost::lab::Lab) -> std::net::SocketAddr { <fencepost::lab::Lab>::address(a0) }
fn i3943<'s>(a0: &'s fencepost::lab::Lab) -> std::string::String { <fencepost::lab::Lab>::url(a0) }
fn i3944() where fencepost::lab::Lab: std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::lab::LabError as _;
fn i3946(it: &fencepost::lab::LabError) { match it { fencepost::lab::LabError::NotLoopback { address: f0 } => { let _: *const std::net::SocketAddr = f0; } _ => {} } }
fn i3947(it: &fencepost::lab::LabError) { match it { fencepost::lab::LabError::Listen { address: f0, source: f1 } => { let _: *const std::net::SocketAddr = f0; let _: *const std::io::Error = f1; } _ => {} } }
fn i3948() where fencepost::lab::LabError: std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3949<'a>(it: &fencepost::report::RunReport<'a>) { match it { fencepost::report::RunReport { scenario: f0, seed: f1, digest: f2, backend: f3, recipe: f4, fencing: f5, simulated_ms: f6, events: f7, messages: f8, stock_initial: f9, stock_remaining: f10, sold: f11, oversold: f12, missing: f13, doubled: f14, fenced_off: f15, max_holders: f16, waits: f17, violations: f18, unjudged: f19, faults: f20, expected: f21, as_expected: f22, .. } => { let _: *const &'a str = f0; let _: *const u64 = f1; let _: *const fencepost::world::Digest = f2; let _: *const std::option::Option<&'static str> = f3; let _: *const &'static str = f4; let _: *const fencepost_models::shop::Fencing = f5; let _: *const u64 = f6; let _: *const u64 = f7; let _: *const u64 = f8; let _: *const u64 = f9; let _: *const u64 = f10; let _: *const u64 = f11; let _: *const u64 = f12; let _: *const u64 = f13; let _: *const u64 = f14; let _: *const u64 = f15; let _: *const usize = f16; let _: *const fencepost::report::WaitsReport = f17; let _: *const std::vec::Vec<fencepost::report::ViolationReport<'a>> = f18; let _: *const &'a [fencepost::judge::Unjudged] = f19; let _: *const std::vec::Vec<fencepost::report::FaultReport> = f20; let _: *const std::option::Option<std::vec::Vec<fencepost::judge::ViolationKind>> = f21; let _: *const bool = f22; } } }
use fencepost::report::WaitsReport as _;
fn i3951(it: &fencepost::report::WaitsReport) { match it { fencepost::report::WaitsReport { grants: f0, median_us: f1, longest_us: f2, longest_client: f3, longest_granted: f4, idle_us: f5, overtaken: f6, overtaken_client: f7, .. } => { let _: *const u64 = f0; let _: *const std::option::Option<u64> = f1; let _: *const std::option::Option<u64> = f2; let _: *const std::option::Option<std::string::String> = f3; let _: *const std::option::Option<bool> = f4; let _: *const u64 = f5; let _: *const u64 = f6; let _: *const std::option::Option<std::string::String> = f7; } } }
fn i3952() where fencepost::report::WaitsReport: serde::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i3953(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::NotOneRedis { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i3954(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::Unfit { 0: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i3955(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::Start { program: f0, error: f1 } => { let _: *const std::string::String = f0; let _: *const std::io::Error = f1; } _ => {} } }
fn i3956(it: &fencepost::serve::ServeError) { match it { fencepost::serve::ServeError::Ended { 0: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i3957(_: &fencepost::trial::TrialError) { fn has<X: std::convert::From<fencepost::serve::ServeError>>() {} has::<fencepost::trial::TrialError>() }
use fencepost::serve::read_scenario as _;
fn i3959(a0: &str, a1: &str) -> std::result::Result<fencepost::scenario::Scenario, fencepost::scenario::InvalidScenario> { fencepost::serve::read_scenario(a0, a1) }
fn i3960<'s>(a0: &'s mut fencepost::serve::Serving, a1: fencepost::scenario::Deployment) { <fencepost::serve::Serving>::deploy(a0, a1) }
fn i3961<'s>(a0: &'s mut fencepost::serve::Serving, a1: std::ffi::OsString, a2: std::path::PathBuf) -> std::result::Result<(), fencepost::serve::ServeError> { <fencepost::serve::Serving>::use_real(a0, a1, a2) }
use fencepost::trial::is_stopped as _;
fn i3963(a0: &std::os::unix::net::UnixStream) -> bool { fencepost::trial::is_stopped(a0) }
use fencepost::trial::CopyReport as _;
fn i3965(it: &fencepost::trial::CopyReport) { match it { fencepost::trial::CopyReport { name: f0, ended: f1, failed: f2, output: f3, more_lines: f4, last_output: f5, .. } => { let _: *const std::string::String = f0; let _: *const std::option::Option<std::string::String> = f1; let _: *const bool = f2; let _: *const std::vec::Vec<fencepost::trial::OutputLine> = f3; let _: *const u64 = f4; let _: *const std::vec::Vec<fencepost::trial::OutputLine> = f5; } } }
fn i3966<'s>(a0: &'s fencepost::trial::CopyReport) -> std::vec::Vec<&'s str> { <fencepost::trial::CopyReport>::last_lines(a0) }
fn i3967() where fencepost::trial::CopyReport: serde::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::OutputLine as _;
fn i3969(it: &fencepost::trial::OutputLine) { match it { fencepost::trial::OutputLine { at_ms: f0, text: f1, .. } => { let _: *const u64 = f0; let _: *const std::string::String = f1; } } }
fn i3970() where fencepost::trial::OutputLine: serde::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::Inconclusive as _;
fn i3972(it: &fencepost::trial::Inconclusive) { match it { fencepost::trial::Inconclusive { fault: f0, reason: f1, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; } } }
fn i3973() where fencepost::trial::Inconclusive: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::TrialError as _;
fn i3975(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Copies { 0: f0 } => { let _: *const u16 = f0; } _ => {} } }
fn i3976(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::NoServers { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
fn i3977(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Unfit { trouble: f0, backend: f1 } => { let _: *const fencepost::trial::Trouble = f0; let _: *const &'static str = f1; } _ => {} } }
fn i3978(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Start { program: f0, error: f1 } => { let _: *const std::string::String = f0; let _: *const std::io::Error = f1; } _ => {} } }
fn i3979(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Serve { 0: f0 } => { let _: *const fencepost::serve::ServeError = f0; } _ => {} } }
fn i3980(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Ended { 0: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i3981(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::System { 0: f0 } => { let _: *const std::io::Error = f0; } _ => {} } }
fn i3982(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Run { 0: f0 } => { let _: *const fencepost::world::RunError = f0; } _ => {} } }
fn i3983() where fencepost::trial::TrialError: std::convert::From<fencepost::serve::ServeError> + std::convert::From<fencepost::world::RunError> + std::convert::From<std::io::Error> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::Repeats as _;
fn i3985(it: &fencepost::trial::Repeats) { match it { fencepost::trial::Repeats { runs: f0, failed: f1 } => { let _: *const u32 = f0; let _: *const u32 = f1; } } }
fn i3986() where fencepost::trial::Repeats: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::TrialReport as _;
fn i3988<'a>(it: &fencepost::trial::TrialReport<'a>) { match it { fencepost::trial::TrialReport { run: f0, repeats: f1, never_began: f2, inconclusive: f3, end: f4, copies: f5, simulated: f6, .. } => { let _: *const fencepost::report::RunReport<'a> = f0; let _: *const fencepost::trial::Repeats = f1; let _: *const std::vec::Vec<&'static str> = f2; let _: *const &'a [fencepost::trial::Inconclusive] = f3; let _: *const fencepost::trial::End = f4; let _: *const &'a [fencepost::trial::CopyReport] = f5; let _: *const std::option::Option<std::string::String> = f6; } } }
fn i3989<'a>(_: &fencepost::trial::TrialReport<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost::trial::TrialReport<'a>>() }
fn i3990<'a>(_: &fencepost::trial::TrialReport<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost::trial::TrialReport<'a>>() }
fn i3991<'a>(_: &fencepost::trial::TrialReport<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost::trial::TrialReport<'a>>() }
fn i3992<'a>(_: &fencepost::trial::TrialReport<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost::trial::TrialReport<'a>>() }
fn i3993<'a>(_: &fencepost::trial::TrialReport<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost::trial::TrialReport<'a>>() }
fn i3994<'a>(_: &fencepost::trial::TrialReport<'a>) { fn has<'a, X: serde::Serialize>() {} has::<fencepost::trial::TrialReport<'a>>() }
use fencepost::trial::closing as _;
fn i3996(a0: &fencepost::trial::Trial) -> std::string::String { fencepost::trial::closing(a0) }
use fencepost::trial::json as _;
fn i3998(a0: &fencepost::trial::Trial, a1: fencepost::trial::Repeats, a2: std::option::Option<&fencepost::scenario::Scenario>, a3: &mut (impl std::io::Write + ?std::marker::Sized)) -> std::io::Result<()> { fencepost::trial::json(a0, a1, a2, a3) }
use fencepost::trial::page as _;
fn i4000(a0: &fencepost::trial::Trial, a1: fencepost::trial::Repeats, a2: std::option::Option<&fencepost::scenario::Scenario>, a3: std::option::Option<&str>) -> std::string::String { fencepost::trial::page(a0, a1, a2, a3) }
use fencepost::trial::Settings as _;
fn i4002(it: &fencepost::trial::Settings) { match it { fencepost::trial::Settings { command: f0, copies: f1, backend: f2, deployment: f3, troubles: f4, stock: f5, seed: f6, limit: f7, max_wait: f8, with: f9, .. } => { let _: *const std::vec::Vec<std::ffi::OsString> = f0; let _: *const u16 = f1; let _: *const fencepost::scenario::Backend = f2; let _: *const fencepost::scenario::Deployment = f3; let _: *const std::vec::Vec<fencepost::trial::Trouble> = f4; let _: *const u64 = f5; let _: *const u64 = f6; let _: *const std::time::Duration = f7; let _: *const std::option::Option<std::time::Duration> = f8; let _: *const std::option::Option<std::ffi::OsString> = f9; } } }
const i4003: u16 = <fencepost::trial::Settings>::MOST_COPIES;
fn i4004(a0: std::vec::Vec<std::ffi::OsString>) -> fencepost::trial::Settings { <fencepost::trial::Settings>::new(a0) }
fn i4005() where fencepost::trial::Settings: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::Trouble as _;
fn i4007(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Pause {  } => { } _ => {} } }
fn i4008(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Crash {  } => { } _ => {} } }
fn i4009(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Partition {  } => { } _ => {} } }
fn i4010(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Delay {  } => { } _ => {} } }
fn i4011(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::DropConnection {  } => { } _ => {} } }
fn i4012(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Restart {  } => { } _ => {} } }
fn i4013(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Failover {  } => { } _ => {} } }
const i4014: [fencepost::trial::Trouble; 7] = <fencepost::trial::Trouble>::ALL;
const fn i4015(a0: fencepost::trial::Trouble) -> &'static str { <fencepost::trial::Trouble>::as_str(a0) }
fn i4016(a0: fencepost::trial::Trouble, a1: &fencepost::scenario::Backend) -> bool { <fencepost::trial::Trouble>::fits(a0, a1) }
fn i4017() where fencepost::trial::Trouble: std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::str::FromStr {}
use fencepost::trial::UnknownTrouble as _;
fn i4019(it: &fencepost::trial::UnknownTrouble) { match it { fencepost::trial::UnknownTrouble { .. } => { } } }
fn i4020() where fencepost::trial::UnknownTrouble: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::error::Error + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::End as _;
fn i4022(it: &fencepost::trial::End) { match it { fencepost::trial::End::AllEnded {  } => { } _ => {} } }
fn i4023(it: &fencepost::trial::End) { match it { fencepost::trial::End::Calm {  } => { } _ => {} } }
fn i4024(it: &fencepost::trial::End) { match it { fencepost::trial::End::Limit {  } => { } _ => {} } }
fn i4025(it: &fencepost::trial::End) { match it { fencepost::trial::End::Full {  } => { } _ => {} } }
fn i4026(it: &fencepost::trial::End) { match it { fencepost::trial::End::Interrupted {  } => { } _ => {} } }
fn i4027(it: &fencepost::trial::End) { match it { fencepost::trial::End::Failed {  } => { } _ => {} } }
fn i4028() where fencepost::trial::End: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::Trial as _;
fn i4030(it: &fencepost::trial::Trial) { match it { fencepost::trial::Trial { scenario: f0, outcome: f1, copies: f2, never_began: f3, inconclusive: f4, end: f5, misspelt: f6, .. } => { let _: *const fencepost::scenario::Scenario = f0; let _: *const fencepost::scenario::Outcome = f1; let _: *const std::vec::Vec<fencepost::trial::CopyReport> = f2; let _: *const std::vec::Vec<fencepost::trial::Trouble> = f3; let _: *const std::vec::Vec<fencepost::trial::Inconclusive> = f4; let _: *const fencepost::trial::End = f5; let _: *const std::vec::Vec<std::string::String> = f6; } } }
fn i4031<'s>(a0: &'s fencepost::trial::Trial, a1: &std::os::unix::net::UnixStream) -> std::option::Option<fencepost::scenario::Scenario> { <fencepost::trial::Trial>::simulated(a0, a1) }
fn i4032<'s>(a0: &'s fencepost::trial::Trial) -> bool { <fencepost::trial::Trial>::is_conclusive(a0) }
fn i4033() where fencepost::trial::Trial: std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::trial::Trials as _;
fn i4035(it: &fencepost::trial::Trials) { match it { fencepost::trial::Trials { .. } => { } } }
fn i4036(a0: fencepost::trial::Settings, a1: &std::path::Path) -> std::result::Result<fencepost::trial::Trials, fencepost::trial::TrialError> { <fencepost::trial::Trials>::open(a0, a1) }
fn i4037<'s>(a0: &'s fencepost::trial::Trials, a1: &std::os::unix::net::UnixStream) -> std::result::Result<fencepost::trial::Trial, fencepost::trial::TrialError> { <fencepost::trial::Trials>::run(a0, a1) }
fn i4038() where fencepost::trial::Trials: std::marker::Unpin {}
use fencepost::faults::toml::fault_keys as _;
use fencepost::faults::toml::trigger_keys as _;
use fencepost::faults::toml::Keys as _;
use fencepost::faults::toml::Row as _;
use fencepost::faults::toml::written as _;
use fencepost::faults::toml::Node as _;
use fencepost::faults::toml::same_name as _;
use fencepost::faults::toml::parse_redis_size as _;
use fencepost::faults::toml::Accepts as _;
use fencepost::faults::toml::AllOf as _;
use fencepost::faults::toml::Maybe as _;
use fencepost::faults::toml::OneOf as _;
use fencepost::faults::toml::RedisSize as _;
use fencepost::faults::toml::Size as _;
use fencepost::faults::toml::Switch as _;
use fencepost::faults::toml::Text as _;
use fencepost::faults::toml::Time as _;
use fencepost::faults::toml::Times as _;
use fencepost::faults::toml::Type as _;
use fencepost::faults::toml::Unit as _;
use fencepost::models::locks::laravel_schedule as _;
use fencepost::models::locks::lease_row as _;
use fencepost::models::locks::lock_registry as _;
use fencepost::models::locks::postgresql as _;
use fencepost::models::locks::redis_semaphore as _;
use fencepost::models::locks::rows as _;
use fencepost::models::locks::shedlock as _;
use fencepost::models::locks::ReadWrite as _;
use fencepost::models::machine::LOST_AND_FOUND as _;
use fencepost::models::message::names as _;
use fencepost::models::message::Sort as _;
use fencepost::models::message::Readable as _;
use fencepost::models::note::Freed as _;
use fencepost::models::note::SHOP_KINDS as _;
use fencepost::models::note::NOTE_KINDS as _;
use fencepost::models::payload::Protocol as _;
use fencepost::models::payload::Payload as _;
use fencepost::models::postgresql::event as _;
use fencepost::models::postgresql::Client as _;
use fencepost::models::postgresql::Timeouts as _;
use fencepost::models::postgresql::PoolMode as _;
use fencepost::models::postgresql::Pooler as _;
use fencepost::models::postgresql::PoolerSettings as _;
use fencepost::models::postgresql::SERVER_LOGIN_RETRY as _;
use fencepost::models::postgresql::Error as _;
use fencepost::models::postgresql::IfTaken as _;
use fencepost::models::postgresql::LockKind as _;
use fencepost::models::postgresql::Promote as _;
use fencepost::models::postgresql::Query as _;
use fencepost::models::postgresql::Reply as _;
use fencepost::models::postgresql::STOCK_ROW as _;
use fencepost::models::postgresql::Statement as _;
use fencepost::models::postgresql::Cluster as _;
use fencepost::models::postgresql::Server as _;
use fencepost::models::postgresql::ServerSettings as _;
use fencepost::models::postgresql::Stock as _;
use fencepost::models::postgresql::WAL_RETRIEVE_RETRY_INTERVAL as _;
use fencepost::models::redis::Feature as _;
use fencepost::models::redis::Installation as _;
use fencepost::models::redis::SavePoints as _;
use fencepost::models::redis::Release as _;
use fencepost::models::rows::RowsSettings as _;
use fencepost::models::rows::Server as _;
use fencepost::models::rows::Answer as _;
use fencepost::models::rows::Change as _;
use fencepost::models::rows::Condition as _;
use fencepost::models::rows::Now as _;
use fencepost::models::rows::Request as _;
use fencepost::models::rows::Row as _;
use fencepost::models::rows::Set as _;
use fencepost::models::shop::conversion as _;
use fencepost::models::shop::job as _;
use fencepost::models::shop::leader as _;
use fencepost::models::shop::reader as _;
use fencepost::models::shop::Database as _;
use fencepost::models::shop::Commit as _;
use fencepost::models::shop::Conversion as _;
use fencepost::models::shop::LockUse as _;
use fencepost::models::shop::SecondLock as _;
use fencepost::models::shop::WithoutLock as _;
use fencepost::models::shop::Schedule as _;
use fencepost::models::shop::Scheduler as _;
use fencepost::models::zookeeper::Release as _;
use fencepost::own::machine::LOST_AND_FOUND as _;
fn i4123<'s>(a0: &'s fencepost::world::history::History, a1: fencepost_models::machine::NodeId) -> std::option::Option<fencepost::story::Role> { <fencepost::world::history::History>::role(a0, a1) }
use fencepost::models::locks::curator::LatchVersion as _;
use fencepost::models::locks::curator::LeaderLatch as _;
use fencepost::models::locks::curator::LeaderLatchSettings as _;
use fencepost::models::locks::curator::LeaderSelector as _;
use fencepost::models::locks::curator::LeaderSelectorSettings as _;
use fencepost::models::locks::curator::CuratorSemaphoreSettings as _;
use fencepost::models::locks::curator::InterProcessSemaphoreV2 as _;
use fencepost::models::locks::curator::CuratorReadWriteSettings as _;
use fencepost::models::locks::laravel_schedule::LaravelScheduleSettings as _;
use fencepost::models::locks::laravel_schedule::Probe as _;
use fencepost::models::locks::laravel_schedule::LaravelSchedule as _;
use fencepost::models::locks::lease_row::Clock as _;
use fencepost::models::locks::lease_row::LeaseRowSettings as _;
use fencepost::models::locks::lease_row::LeaseRow as _;
use fencepost::models::locks::lock_registry::LockRegistrySettings as _;
use fencepost::models::locks::lock_registry::LocalUnlock as _;
use fencepost::models::locks::lock_registry::LockRegistry as _;
use fencepost::models::locks::lock_registry::RegistryLock as _;
use fencepost::models::locks::postgresql::StockIn as _;
use fencepost::models::locks::postgresql::PgLockSettings as _;
use fencepost::models::locks::postgresql::PgLock as _;
use fencepost::models::locks::redis::redis_py as _;
use fencepost::models::locks::redis::set_nx_get_del as _;
use fencepost::models::locks::redis::set_nx_ifeq as _;
use fencepost::models::locks::redis::set_nx_renewed as _;
use fencepost::models::locks::redis::Release as _;
use fencepost::models::locks::redis::Renewal as _;
use fencepost::models::locks::redis_semaphore::Semaphore as _;
use fencepost::models::locks::redis_semaphore::RedisSemaphoreSettings as _;
use fencepost::models::locks::redisson::fair as _;
use fencepost::models::locks::redisson::spin as _;
use fencepost::models::locks::redisson::FencedCall as _;
use fencepost::models::locks::redisson::LeaseUnit as _;
use fencepost::models::locks::redisson::RedissonOptions as _;
use fencepost::models::locks::redisson::Retries as _;
use fencepost::models::locks::redisson::Subscriptions as _;
use fencepost::models::locks::redlock::node as _;
use fencepost::models::locks::rows::dynamodb as _;
use fencepost::models::locks::rows::kubernetes as _;
use fencepost::models::locks::rows::quartz as _;
use fencepost::models::locks::rows::s3 as _;
use fencepost::models::locks::rows::solid_queue as _;
use fencepost::models::locks::shedlock::ShedLockSettings as _;
use fencepost::models::locks::shedlock::ShedLock as _;
use fencepost::models::locks::zookeeper::EphemeralNode as _;
use fencepost::models::locks::zookeeper::EphemeralNodeSettings as _;
use fencepost::models::message::names::of_redis as _;
use fencepost::models::message::names::of_zookeeper as _;
use fencepost::models::message::names::all as _;
use fencepost::models::postgresql::event::SESSION_SHARED as _;
use fencepost::models::postgresql::event::UNLOCK_MISSED as _;
use fencepost::models::postgresql::event::LOCK_TIMEOUT as _;
use fencepost::models::postgresql::event::ROLLED_BACK as _;
use fencepost::models::postgresql::event::STANDBY_PROMOTED as _;
use fencepost::models::postgresql::event::PRIMARY_CHANGED as _;
use fencepost::models::shop::buyer::two_locks as _;
use fencepost::models::shop::buyer::buy_with as _;
use fencepost::models::shop::conversion::buy_with_both as _;
use fencepost::models::shop::job::run_on_schedule as _;
use fencepost::models::shop::job::run_when_due as _;
use fencepost::models::shop::leader::Term as _;
use fencepost::models::shop::leader::lead_under as _;
use fencepost::models::shop::protocol::CountOrders as _;
use fencepost::models::shop::protocol::OrderCount as _;
use fencepost::models::shop::reader::read_with as _;
use fencepost::models::zookeeper::client::SessionEnd as _;
use fencepost::models::locks::redis::redis_py::RedisPySettings as _;
use fencepost::models::locks::redis::redis_py::Version as _;
use fencepost::models::locks::redis::redis_py::RedisPyLock as _;
use fencepost::models::locks::redis::set_nx_get_del::SetNxGetDel as _;
use fencepost::models::locks::redis::set_nx_ifeq::IfeqLockSettings as _;
use fencepost::models::locks::redis::set_nx_ifeq::WaitAof as _;
use fencepost::models::locks::redis::set_nx_ifeq::SetNxIfeq as _;
use fencepost::models::locks::redis::set_nx_renewed::RenewedLockSettings as _;
use fencepost::models::locks::redis::set_nx_renewed::OnLost as _;
use fencepost::models::locks::redis::set_nx_renewed::SetNxRenewed as _;
use fencepost::models::locks::redisson::fair::FairLockSettings as _;
use fencepost::models::locks::redisson::spin::SpinLockSettings as _;
use fencepost::models::locks::redisson::spin::SpinLock as _;
use fencepost::models::locks::redlock::node::NodeRedlockSettings as _;
use fencepost::models::locks::redlock::node::Version as _;
use fencepost::models::locks::redlock::node::NodeRedlock as _;
use fencepost::models::locks::rows::dynamodb::DynamoDbLockSettings as _;
use fencepost::models::locks::rows::dynamodb::DynamoDbLock as _;
use fencepost::models::locks::rows::kubernetes::Token as _;
use fencepost::models::locks::rows::kubernetes::KubernetesLeaseSettings as _;
use fencepost::models::locks::rows::kubernetes::KubernetesLease as _;
use fencepost::models::locks::rows::quartz::QuartzSettings as _;
use fencepost::models::locks::rows::quartz::Quartz as _;
use fencepost::models::locks::rows::s3::Release as _;
use fencepost::models::locks::rows::s3::Token as _;
use fencepost::models::locks::rows::s3::S3LockSettings as _;
use fencepost::models::locks::rows::s3::S3Lock as _;
use fencepost::models::locks::rows::solid_queue::Version as _;
use fencepost::models::locks::rows::solid_queue::SolidQueueSettings as _;
use fencepost::models::locks::rows::solid_queue::SolidQueue as _;
use fencepost::models::shop::buyer::two_locks::TwoLocks as _;
use fencepost::models::shop::buyer::two_locks::buy_with_two as _;
use fencepost::models::zookeeper::jute::door::HangUp as _;
use fencepost_models::lean as _;
use fencepost_models::lean::VecMap as _;
fn i4225<K, V>(it: &fencepost_models::lean::VecMap<K, V>) { match it { fencepost_models::lean::VecMap { .. } => { } } }
const fn i4226<K, V>() -> fencepost_models::lean::VecMap<K, V> { <fencepost_models::lean::VecMap<K, V>>::new() }
const fn i4227<'s, K, V>(a0: &'s fencepost_models::lean::VecMap<K, V>) -> usize { <fencepost_models::lean::VecMap<K, V>>::len(a0) }
const fn i4228<'s, K, V>(a0: &'s fencepost_models::lean::VecMap<K, V>) -> bool { <fencepost_models::lean::VecMap<K, V>>::is_empty(a0) }
fn i4229<'s, K, V>(a0: &'s mut fencepost_models::lean::VecMap<K, V>) { <fencepost_models::lean::VecMap<K, V>>::clear(a0) }
fn i4230<'s, K, V>(a0: &'s fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = (&'s K,&'s V,)> + std::clone::Clone { <fencepost_models::lean::VecMap<K, V>>::iter(a0) }
fn i4231<'s, K, V>(a0: &'s mut fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = (&'s K,&'s mut V,)> { <fencepost_models::lean::VecMap<K, V>>::iter_mut(a0) }
fn i4232<'s, K, V>(a0: &'s fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = &'s K> + std::clone::Clone { <fencepost_models::lean::VecMap<K, V>>::keys(a0) }
fn i4233<'s, K, V>(a0: &'s fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = &'s V> + std::clone::Clone { <fencepost_models::lean::VecMap<K, V>>::values(a0) }
fn i4234<'s, K, V>(a0: &'s mut fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = &'s mut V> { <fencepost_models::lean::VecMap<K, V>>::values_mut(a0) }
fn i4235<'s, K, V>(a0: &'s fencepost_models::lean::VecMap<K, V>) -> std::option::Option<(&'s K,&'s V,)> { <fencepost_models::lean::VecMap<K, V>>::first_key_value(a0) }
fn i4236<K, V>(a0: fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = K> { <fencepost_models::lean::VecMap<K, V>>::into_keys(a0) }
fn i4237<K, V>(a0: fencepost_models::lean::VecMap<K, V>) -> impl std::iter::DoubleEndedIterator<Item = V> { <fencepost_models::lean::VecMap<K, V>>::into_values(a0) }
fn i4238<'s, K, V>(a0: &'s mut fencepost_models::lean::VecMap<K, V>, a1: impl std::ops::FnMut(&K, &mut V) -> bool) { <fencepost_models::lean::VecMap<K, V>>::retain(a0, a1) }
fn i4239<'s, K: std::cmp::Ord, V, Q: std::cmp::Ord + ?std::marker::Sized>(a0: &'s fencepost_models::lean::VecMap<K, V>, a1: &Q) -> bool where K: std::borrow::Borrow<Q> { <fencepost_models::lean::VecMap<K, V>>::contains_key::<Q>(a0, a1) }
fn i4240<'s, K: std::cmp::Ord, V, Q: std::cmp::Ord + ?std::marker::Sized>(a0: &'s fencepost_models::lean::VecMap<K, V>, a1: &Q) -> std::option::Option<&'s V> where K: std::borrow::Borrow<Q> { <fencepost_models::lean::VecMap<K, V>>::get::<Q>(a0, a1) }
fn i4241<'s, K: std::cmp::Ord, V, Q: std::cmp::Ord + ?std::marker::Sized>(a0: &'s mut fencepost_models::lean::VecMap<K, V>, a1: &Q) -> std::option::Option<&'s mut V> where K: std::borrow::Borrow<Q> { <fencepost_models::lean::VecMap<K, V>>::get_mut::<Q>(a0, a1) }
fn i4242<'s, K: std::cmp::Ord, V, Q: std::cmp::Ord + ?std::marker::Sized>(a0: &'s mut fencepost_models::lean::VecMap<K, V>, a1: &Q) -> std::option::Option<V> where K: std::borrow::Borrow<Q> { <fencepost_models::lean::VecMap<K, V>>::remove::<Q>(a0, a1) }
fn i4243<'s, K: std::cmp::Ord, V>(a0: &'s mut fencepost_models::lean::VecMap<K, V>, a1: K, a2: V) -> std::option::Option<V> { <fencepost_models::lean::VecMap<K, V>>::insert(a0, a1, a2) }
fn i4244<K: std::cmp::Ord, V>() { let _ = <fencepost_models::lean::VecMap<K, V>>::entry; }
fn i4245<K: std::clone::Clone, V: std::clone::Clone>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::clone::Clone, V: std::clone::Clone, X: std::clone::Clone>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4246<K: std::cmp::PartialEq, V: std::cmp::PartialEq>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::cmp::PartialEq, V: std::cmp::PartialEq, X: std::cmp::PartialEq>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4247<K: std::cmp::Eq, V: std::cmp::Eq>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::cmp::Eq, V: std::cmp::Eq, X: std::cmp::Eq>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4248<K, V>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K, V, X: std::default::Default>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4249<K: std::cmp::Ord, V>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::cmp::Ord, V, X: for<'r> std::ops::Index<&'r K>>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4250<K: std::cmp::Ord, V>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::cmp::Ord, V, X: std::iter::FromIterator<(K,V,)>>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4251<K: std::cmp::Ord, V>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::cmp::Ord, V, X: std::iter::Extend<(K,V,)>>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4252<K, V>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K, V, X: std::iter::IntoIterator>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
fn i4253<'a, K, V>(_: &&'a fencepost_models::lean::VecMap<K, V>) { fn has<'a, K, V, X: std::iter::IntoIterator>() {} has::<K, V, &'a fencepost_models::lean::VecMap<K, V>>() }
fn i4254<'a, K, V>(_: &&'a mut fencepost_models::lean::VecMap<K, V>) { fn has<'a, K, V, X: std::iter::IntoIterator>() {} has::<K, V, &'a mut fencepost_models::lean::VecMap<K, V>>() }
fn i4255<K: std::fmt::Debug, V: std::fmt::Debug>(_: &fencepost_models::lean::VecMap<K, V>) { fn has<K: std::fmt::Debug, V: std::fmt::Debug, X: std::fmt::Debug>() {} has::<K, V, fencepost_models::lean::VecMap<K, V>>() }
use fencepost_models::lean::Order as _;
fn i4257<'s, This: fencepost_models::lean::Order<T>, T>(a0: &'s mut This, a1: impl std::ops::Fn(&T, &T) -> std::cmp::Ordering) { This::order_by(a0, a1) }
fn i4258<'s, This: fencepost_models::lean::Order<T>, T, K: std::cmp::Ord>(a0: &'s mut This, a1: impl std::ops::Fn(&T) -> K) { This::order_by_key::<K>(a0, a1) }
fn i4259<'s, This: fencepost_models::lean::Order<T>, T>(a0: &'s mut This) where T: std::cmp::Ord { This::order(a0) }
mod i4260 { struct Mine<X>(X); impl<T, X> fencepost_models::lean::Order<T> for Mine<X> where X: Sized { fn order_by(self: &mut Self, a1: impl std::ops::Fn(&T, &T) -> std::cmp::Ordering) { loop {} } } }
use fencepost_models::lean::VecSet as _;
fn i4262<T>(it: &fencepost_models::lean::VecSet<T>) { match it { fencepost_models::lean::VecSet { .. } => { } } }
const fn i4263<T>() -> fencepost_models::lean::VecSet<T> { <fencepost_models::lean::VecSet<T>>::new() }
const fn i4264<'s, T>(a0: &'s fencepost_models::lean::VecSet<T>) -> usize { <fencepost_models::lean::VecSet<T>>::len(a0) }
const fn i4265<'s, T>(a0: &'s fencepost_models::lean::VecSet<T>) -> bool { <fencepost_models::lean::VecSet<T>>::is_empty(a0) }
fn i4266<'s, T>(a0: &'s mut fencepost_models::lean::VecSet<T>) { <fencepost_models::lean::VecSet<T>>::clear(a0) }
fn i4267<'s, T>(a0: &'s fencepost_models::lean::VecSet<T>) -> std::slice::Iter<'s, T> { <fencepost_models::lean::VecSet<T>>::iter(a0) }
fn i4268<'s, T: std::cmp::Ord>(a0: &'s fencepost_models::lean::VecSet<T>, a1: &T) -> bool { <fencepost_models::lean::VecSet<T>>::contains(a0, a1) }
fn i4269<'s, T: std::cmp::Ord>(a0: &'s mut fencepost_models::lean::VecSet<T>, a1: T) -> bool { <fencepost_models::lean::VecSet<T>>::insert(a0, a1) }
fn i4270<'s, T: std::cmp::Ord>(a0: &'s mut fencepost_models::lean::VecSet<T>, a1: &T) -> bool { <fencepost_models::lean::VecSet<T>>::remove(a0, a1) }
fn i4271<T: std::clone::Clone>(_: &fencepost_models::lean::VecSet<T>) { fn has<T: std::clone::Clone, X: std::clone::Clone>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4272<T: std::cmp::PartialEq>(_: &fencepost_models::lean::VecSet<T>) { fn has<T: std::cmp::PartialEq, X: std::cmp::PartialEq>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4273<T: std::cmp::Eq>(_: &fencepost_models::lean::VecSet<T>) { fn has<T: std::cmp::Eq, X: std::cmp::Eq>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4274<T>(_: &fencepost_models::lean::VecSet<T>) { fn has<T, X: std::default::Default>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4275<T: std::cmp::Ord>(_: &fencepost_models::lean::VecSet<T>) { fn has<T: std::cmp::Ord, X: std::iter::Extend<T>>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4276<T: std::cmp::Ord>(_: &fencepost_models::lean::VecSet<T>) { fn has<T: std::cmp::Ord, X: std::iter::FromIterator<T>>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4277<T>(_: &fencepost_models::lean::VecSet<T>) { fn has<T, X: std::iter::IntoIterator>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4278<'a, T>(_: &&'a fencepost_models::lean::VecSet<T>) { fn has<'a, T, X: std::iter::IntoIterator>() {} has::<T, &'a fencepost_models::lean::VecSet<T>>() }
fn i4279<T: std::fmt::Debug>(_: &fencepost_models::lean::VecSet<T>) { fn has<T: std::fmt::Debug, X: std::fmt::Debug>() {} has::<T, fencepost_models::lean::VecSet<T>>() }
fn i4280(it: &fencepost_models::shop::LockUse) { match it { fencepost_models::shop::LockUse { try_for: f0, redisson: f1, set_nx_on_extend: f2, ignores_loss: f3, initial_ttl: f4, without_lock: f5, commit: f6, second_lock: f7, conversion: f8, session_end: f9, job: f10, subscriptions: f11, hold: f12, rivals_after: f13, .. } => { let _: *const std::option::Option<std::time::Duration> = f0; let _: *const fencepost_models::locks::redisson::RedissonOptions = f1; let _: *const bool = f2; let _: *const bool = f3; let _: *const std::option::Option<std::time::Duration> = f4; let _: *const fencepost_models::shop::WithoutLock = f5; let _: *const fencepost_models::shop::Commit = f6; let _: *const fencepost_models::shop::SecondLock = f7; let _: *const fencepost_models::shop::Conversion = f8; let _: *const fencepost_models::zookeeper::client::SessionEnd = f9; let _: *const std::option::Option<fencepost_models::shop::Schedule> = f10; let _: *const fencepost_models::locks::redisson::Subscriptions = f11; let _: *const std::option::Option<(std::time::Duration,std::time::Duration,)> = f12; let _: *const std::time::Duration = f13; } } }
const fn i4281(a0: fencepost_models::zookeeper::Release) -> &'static str { <fencepost_models::zookeeper::Release>::number(a0) }
const fn i4282(a0: fencepost_models::zookeeper::Release) -> bool { <fencepost_models::zookeeper::Release>::client_ends_session(a0) }
const fn i4283(a0: fencepost_models::zookeeper::Release) -> bool { <fencepost_models::zookeeper::Release>::logs_before_ack(a0) }
const fn i4284(a0: fencepost_models::zookeeper::Release) -> bool { <fencepost_models::zookeeper::Release>::keeps_watch_modes_apart(a0) }
const fn i4285(a0: fencepost_models::zookeeper::Release) -> bool { <fencepost_models::zookeeper::Release>::has_create2_in_multi(a0) }
fn i4286(it: &fencepost_models::locks::postgresql::PgLockSettings) { match it { fencepost_models::locks::postgresql::PgLockSettings { name: f0, kind: f1, if_taken: f2, stock_in: f3, poll: f4, timeouts: f5, ignores_failure: f6, reconnects: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const fencepost_models::postgresql::LockKind = f1; let _: *const fencepost_models::postgresql::IfTaken = f2; let _: *const fencepost_models::locks::postgresql::StockIn = f3; let _: *const (std::time::Duration,std::time::Duration,) = f4; let _: *const fencepost_models::postgresql::Timeouts = f5; let _: *const bool = f6; let _: *const bool = f7; } } }
fn i4287(a0: fencepost_models::locks::redisson::LeaseUnit, a1: std::time::Duration) -> std::time::Duration { <fencepost_models::locks::redisson::LeaseUnit>::convert_again(a0, a1) }
async fn i4288<T>(a0: fencepost_models::locks::Lost, a1: impl std::future::Future<Output = T>) -> std::option::Option<T> { <fencepost_models::locks::Lost>::cuts::<T>(a0, a1).await }
use fencepost_models::locks::Reaction as _;
fn i4290<'s>(a0: &'s fencepost_models::redis::cluster::SlotSet, a1: &mut (impl std::fmt::Write)) -> std::fmt::Result { <fencepost_models::redis::cluster::SlotSet>::write_to(a0, a1) }
const i4291: [&'static str; 10] = <fencepost_models::redis::cluster::Body>::KINDS;
const fn i4292<'s>(a0: &'s fencepost_models::redis::cluster::Body) -> usize { <fencepost_models::redis::cluster::Body>::kind(a0) }
const i4293: fencepost_models::redis::cluster::Flags = <fencepost_models::redis::cluster::Flags>::MASTER_FAILED;
const fn i4294(a0: fencepost_models::redis::cluster::Flags) -> fencepost_models::redis::cluster::Flags { <fencepost_models::redis::cluster::Flags>::role(a0) }
const fn i4295<'s>(a0: &'s mut fencepost_models::redis::cluster::Flags, a1: fencepost_models::redis::cluster::Flags) { <fencepost_models::redis::cluster::Flags>::set(a0, a1) }
const fn i4296<'s>(a0: &'s mut fencepost_models::redis::cluster::Flags, a1: fencepost_models::redis::cluster::Flags) { <fencepost_models::redis::cluster::Flags>::clear(a0, a1) }
const fn i4297<'s>(a0: &'s mut fencepost_models::redis::cluster::Flags, a1: fencepost_models::redis::cluster::Flags) { <fencepost_models::redis::cluster::Flags>::toggle(a0, a1) }
fn i4298(a0: &str) -> std::option::Option<fencepost_models::redis::cluster::Flags> { <fencepost_models::redis::cluster::Flags>::parse(a0) }
fn i4299(a0: fencepost_models::redis::cluster::Flags, a1: &mut (impl std::fmt::Write)) -> std::fmt::Result { <fencepost_models::redis::cluster::Flags>::write_to(a0, a1) }
const fn i4300(a0: fencepost_models::redis::cluster::NodeName) -> u32 { <fencepost_models::redis::cluster::NodeName>::start(a0) }
fn i4301() { let _ = <fencepost_models::redis::cluster::NodeName>::hex; }
fn i4302(a0: &mut fencepost_models::random::Random) -> fencepost_models::redis::cluster::NodeName { <fencepost_models::redis::cluster::NodeName>::drawn(a0) }
fn i4303(a0: &[u8]) -> std::option::Option<fencepost_models::redis::cluster::NodeName> { <fencepost_models::redis::cluster::NodeName>::parse(a0) }
fn i4304(it: &fencepost_models::zookeeper::client::SessionEnd) { match it { fencepost_models::zookeeper::client::SessionEnd { by_client: f0, curator_percent: f1, max_reconnect_wait: f2, is_ignored: f3, .. } => { let _: *const std::option::Option<bool> = f0; let _: *const u32 = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const bool = f3; } } }
fn i4305(a0: fencepost_models::zookeeper::client::SessionEnd, a1: std::time::Duration, a2: std::time::Duration) -> bool { <fencepost_models::zookeeper::client::SessionEnd>::is_reached(a0, a1, a2) }
fn i4306(a0: fencepost_models::zookeeper::client::SessionEnd, a1: std::time::Duration) -> std::time::Duration { <fencepost_models::zookeeper::client::SessionEnd>::lost_after(a0, a1) }
fn i4307(a0: &[std::sync::Arc<fencepost_models::zookeeper::txn::Proposal>]) -> bytes::Bytes { <fencepost_models::zookeeper::txn::Proposal>::log(a0) }
fn i4308(a0: &[u8]) -> std::vec::Vec<std::sync::Arc<fencepost_models::zookeeper::txn::Proposal>> { <fencepost_models::zookeeper::txn::Proposal>::records(a0) }
use fencepost_models::locks::rows::dynamodb::DynamoDbVersion as _;
fn i4310(it: &fencepost_models::locks::rows::dynamodb::DynamoDbVersion) { match it { fencepost_models::locks::rows::dynamodb::DynamoDbVersion::V1_2 {  } => { } _ => {} } }
fn i4311(it: &fencepost_models::locks::rows::dynamodb::DynamoDbVersion) { match it { fencepost_models::locks::rows::dynamodb::DynamoDbVersion::V1_3 {  } => { } _ => {} } }
const i4312: &'static [(&'static str,fencepost_models::locks::rows::dynamodb::DynamoDbVersion,)] = <fencepost_models::locks::rows::dynamodb::DynamoDbVersion>::ALL;
const fn i4313(a0: fencepost_models::locks::rows::dynamodb::DynamoDbVersion) -> &'static str { <fencepost_models::locks::rows::dynamodb::DynamoDbVersion>::as_str(a0) }
fn i4314() where fencepost_models::locks::rows::dynamodb::DynamoDbVersion: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4315(it: &fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings) { match it { fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings { key: f0, lease_duration: f1, heartbeat_period: f2, refresh_period: f3, safe_time: f4, timeout: f5, skip_blocking_wait: f6, version: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const std::time::Duration = f3; let _: *const std::option::Option<std::time::Duration> = f4; let _: *const std::time::Duration = f5; let _: *const bool = f6; let _: *const fencepost_models::locks::rows::dynamodb::DynamoDbVersion = f7; } } }
fn i4316(it: &fencepost_models::locks::rows::quartz::QuartzSettings) { match it { fencepost_models::locks::rows::quartz::QuartzSettings { name: f0, checkin_interval: f1, idle_wait: f2, db_retry_interval: f3, requests_recovery: f4, pool_validates: f5, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const bool = f4; let _: *const bool = f5; } } }
const fn i4317<'s>(a0: &'s fencepost_models::zookeeper::protocol::Packet) -> fencepost_models::message::Sort { <fencepost_models::zookeeper::protocol::Packet>::sort(a0) }
use fencepost_models::zookeeper::tree::path as _;
use fencepost_models::zookeeper::tree::Node as _;
fn i4320(it: &fencepost_models::zookeeper::tree::Node) { match it { fencepost_models::zookeeper::tree::Node { data: f0, stat: f1, children: f2 } => { let _: *const bytes::Bytes = f0; let _: *const fencepost_models::zookeeper::tree::Persisted = f1; let _: *const std::vec::Vec<fencepost_models::zookeeper::protocol::Path> = f2; } } }
fn i4321<'s>(a0: &'s mut fencepost_models::zookeeper::tree::Node, a1: &str) -> bool { <fencepost_models::zookeeper::tree::Node>::add_child(a0, a1) }
fn i4322<'s>(a0: &'s mut fencepost_models::zookeeper::tree::Node, a1: &str) { <fencepost_models::zookeeper::tree::Node>::remove_child(a0, a1) }
fn i4323<'s>(a0: &'s fencepost_models::zookeeper::tree::Node) -> fencepost_models::zookeeper::protocol::Stat { <fencepost_models::zookeeper::tree::Node>::stat(a0) }
fn i4324() where fencepost_models::zookeeper::tree::Node: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::tree::Persisted as _;
fn i4326(it: &fencepost_models::zookeeper::tree::Persisted) { match it { fencepost_models::zookeeper::tree::Persisted { czxid: f0, mzxid: f1, pzxid: f2, ctime_ms: f3, mtime_ms: f4, version: f5, creations: f6, ephemeral_owner: f7 } => { let _: *const fencepost_models::zookeeper::protocol::Zxid = f0; let _: *const fencepost_models::zookeeper::protocol::Zxid = f1; let _: *const fencepost_models::zookeeper::protocol::Zxid = f2; let _: *const u64 = f3; let _: *const u64 = f4; let _: *const i32 = f5; let _: *const i32 = f6; let _: *const fencepost_models::zookeeper::protocol::SessionId = f7; } } }
fn i4327(a0: fencepost_models::zookeeper::protocol::Zxid, a1: u64, a2: fencepost_models::zookeeper::protocol::SessionId) -> fencepost_models::zookeeper::tree::Persisted { <fencepost_models::zookeeper::tree::Persisted>::of_new(a0, a1, a2) }
fn i4328() where fencepost_models::zookeeper::tree::Persisted: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4329<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree) -> bytes::Bytes { <fencepost_models::zookeeper::tree::DataTree>::to_bytes(a0) }
fn i4330(a0: &[u8]) -> std::option::Option<fencepost_models::zookeeper::tree::DataTree> { <fencepost_models::zookeeper::tree::DataTree>::from_bytes(a0) }
fn i4331<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree, a1: &str) -> std::option::Option<&'s fencepost_models::zookeeper::tree::Node> { <fencepost_models::zookeeper::tree::DataTree>::node(a0, a1) }
const fn i4332<'s>(a0: &'s mut fencepost_models::zookeeper::tree::DataTree, a1: fencepost_models::zookeeper::protocol::Zxid) { <fencepost_models::zookeeper::tree::DataTree>::set_last_zxid(a0, a1) }
const fn i4333<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree) -> &'s fencepost_models::lean::VecMap<fencepost_models::zookeeper::protocol::SessionId, u32> { <fencepost_models::zookeeper::tree::DataTree>::sessions(a0) }
fn i4334<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree, a1: fencepost_models::zookeeper::protocol::SessionId) -> std::collections::BTreeSet<fencepost_models::zookeeper::protocol::Path> { <fencepost_models::zookeeper::tree::DataTree>::ephemerals(a0, a1) }
fn i4335<'s>(a0: &'s mut fencepost_models::zookeeper::tree::DataTree, a1: &fencepost_models::zookeeper::txn::Proposal, a2: &mut std::vec::Vec<fencepost_models::zookeeper::tree::Change>) -> fencepost_models::zookeeper::tree::Outcome { <fencepost_models::zookeeper::tree::DataTree>::apply(a0, a1, a2) }
fn i4336<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree, a1: &str) -> std::result::Result<(bytes::Bytes,fencepost_models::zookeeper::protocol::Stat,), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost_models::zookeeper::tree::DataTree>::data(a0, a1) }
fn i4337<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree) -> usize { <fencepost_models::zookeeper::tree::DataTree>::node_count(a0) }
fn i4338<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree, a1: &str) -> std::option::Option<usize> { <fencepost_models::zookeeper::tree::DataTree>::descendants(a0, a1) }
fn i4339<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree, a1: &str) -> std::result::Result<fencepost_models::zookeeper::protocol::Stat, fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost_models::zookeeper::tree::DataTree>::stat(a0, a1) }
fn i4340<'s>(a0: &'s fencepost_models::zookeeper::tree::DataTree, a1: &str) -> std::result::Result<(std::vec::Vec<fencepost_models::zookeeper::protocol::Path>,fencepost_models::zookeeper::protocol::Stat,), fencepost_models::zookeeper::protocol::ErrorCode> { <fencepost_models::zookeeper::tree::DataTree>::children(a0, a1) }
use fencepost_models::zookeeper::tree::Change as _;
fn i4342(it: &fencepost_models::zookeeper::tree::Change) { match it { fencepost_models::zookeeper::tree::Change::Created { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i4343(it: &fencepost_models::zookeeper::tree::Change) { match it { fencepost_models::zookeeper::tree::Change::Deleted { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i4344(it: &fencepost_models::zookeeper::tree::Change) { match it { fencepost_models::zookeeper::tree::Change::DataSet { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; } _ => {} } }
fn i4345(it: &fencepost_models::zookeeper::tree::Change) { use fencepost_models::zookeeper::tree::Change as E; match it { E::Created { .. } | E::Deleted { .. } | E::DataSet { .. } => {} } }
fn i4346() where fencepost_models::zookeeper::tree::Change: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::tree::Outcome as _;
fn i4348(it: &fencepost_models::zookeeper::tree::Outcome) { match it { fencepost_models::zookeeper::tree::Outcome::Done {  } => { } _ => {} } }
fn i4349(it: &fencepost_models::zookeeper::tree::Outcome) { match it { fencepost_models::zookeeper::tree::Outcome::Created { path: f0, stat: f1 } => { let _: *const fencepost_models::zookeeper::protocol::Path = f0; let _: *const fencepost_models::zookeeper::protocol::Stat = f1; } _ => {} } }
fn i4350(it: &fencepost_models::zookeeper::tree::Outcome) { match it { fencepost_models::zookeeper::tree::Outcome::Set { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::Stat = f0; } _ => {} } }
fn i4351(it: &fencepost_models::zookeeper::tree::Outcome) { match it { fencepost_models::zookeeper::tree::Outcome::Failed { 0: f0 } => { let _: *const fencepost_models::zookeeper::protocol::ErrorCode = f0; } _ => {} } }
fn i4352(it: &fencepost_models::zookeeper::tree::Outcome) { match it { fencepost_models::zookeeper::tree::Outcome::Multi { 0: f0 } => { let _: *const std::vec::Vec<fencepost_models::zookeeper::tree::Outcome> = f0; } _ => {} } }
fn i4353(it: &fencepost_models::zookeeper::tree::Outcome) { use fencepost_models::zookeeper::tree::Outcome as E; match it { E::Done { .. } | E::Created { .. } | E::Set { .. } | E::Failed { .. } | E::Multi { .. } => {} } }
fn i4354() where fencepost_models::zookeeper::tree::Outcome: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_models::zookeeper::tree::path::is_valid as _;
fn i4356(a0: &str) -> bool { fencepost_models::zookeeper::tree::path::is_valid(a0) }
use fencepost_models::zookeeper::tree::path::parent as _;
fn i4358(a0: &str) -> std::option::Option<&str> { fencepost_models::zookeeper::tree::path::parent(a0) }
use fencepost_models::zookeeper::tree::path::name as _;
fn i4360(a0: &str) -> &str { fencepost_models::zookeeper::tree::path::name(a0) }
const fn i4361() -> &'static [fencepost_faults::FaultKind] { <fencepost_faults::FaultKind>::list() }
use fencepost_faults::FaultLimits as _;
fn i4363(it: &fencepost_faults::FaultLimits) { match it { fencepost_faults::FaultLimits { pause: f0, cut: f1, clock: f2, late_write: f3, .. } => { let _: *const std::option::Option<std::time::Duration> = f0; let _: *const std::option::Option<std::time::Duration> = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const std::option::Option<std::time::Duration> = f3; } } }
fn i4364(a0: fencepost_faults::FaultLimits, a1: &mut fencepost_faults::Plan, a2: &fencepost_faults::Stage) { <fencepost_faults::FaultLimits>::apply(a0, a1, a2) }
fn i4365() where fencepost_faults::FaultLimits: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::MASTER as _;
const i4367: &str = fencepost_faults::MASTER;
use fencepost::check::Assumed as _;
fn i4369(it: &fencepost::check::Assumed) { match it { fencepost::check::Assumed { .. } => { } } }
const fn i4370<'s>(a0: &'s fencepost::check::Assumed) -> fencepost_faults::FaultLimits { <fencepost::check::Assumed>::limits(a0) }
fn i4371() where fencepost::check::Assumed: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin + std::str::FromStr {}
use fencepost::check::Case as _;
fn i4373(it: &fencepost::check::Case) { match it { fencepost::check::Case { name: f0, hold_ms: f1, level: f2, cause: f3, blocked_ms: f4, stays_blocked: f5, .. } => { let _: *const &'static str = f0; let _: *const u64 = f1; let _: *const fencepost::judge::Level = f2; let _: *const std::option::Option<std::string::String> = f3; let _: *const u64 = f4; let _: *const bool = f5; } } }
fn i4374() where fencepost::check::Case: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::LostLock as _;
fn i4376(it: &fencepost::check::LostLock) { match it { fencepost::check::LostLock { lost_lock_ms: f0, outage: f1, forgotten_at_restart: f2, .. } => { let _: *const std::option::Option<u64> = f0; let _: *const std::option::Option<fencepost::check::Outage> = f1; let _: *const bool = f2; } } }
fn i4377() where fencepost::check::LostLock: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Outage as _;
fn i4379(it: &fencepost::check::Outage) { match it { fencepost::check::Outage::Unreachable {  } => { } _ => {} } }
fn i4380(it: &fencepost::check::Outage) { match it { fencepost::check::Outage::Down {  } => { } _ => {} } }
fn i4381() where fencepost::check::Outage: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Margin as _;
fn i4383(it: &fencepost::check::Margin) { match it { fencepost::check::Margin { fault: f0, hold_ms: f1, two_holders_ms: f2, lost_data_ms: f3, tried_up_to_ms: f4, assumed_ms: f5, level: f6, .. } => { let _: *const &'static str = f0; let _: *const u64 = f1; let _: *const std::option::Option<u64> = f2; let _: *const std::option::Option<u64> = f3; let _: *const u64 = f4; let _: *const std::option::Option<u64> = f5; let _: *const fencepost::judge::Level = f6; } } }
fn i4384() where fencepost::check::Margin: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4385(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Danger { lock: f0, name: f1, danger: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; } _ => {} } }
fn i4386(it: &fencepost::check::NoQuestion) { match it { fencepost::check::NoQuestion::Value { setting: f0, reason: f1 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } _ => {} } }
use fencepost::check::RandomRun as _;
fn i4388(it: &fencepost::check::RandomRun) { match it { fencepost::check::RandomRun { seed: f0, level: f1, cause: f2, .. } => { let _: *const u64 = f0; let _: *const fencepost::judge::Level = f1; let _: *const std::string::String = f2; } } }
fn i4389() where fencepost::check::RandomRun: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::RandomRuns as _;
fn i4391(it: &fencepost::check::RandomRuns) { match it { fencepost::check::RandomRuns { runs: f0, found: f1, .. } => { let _: *const u64 = f0; let _: *const std::vec::Vec<fencepost::check::RandomRun> = f1; } } }
fn i4392() where fencepost::check::RandomRuns: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4393(it: &fencepost::check::CheckReport) { match it { fencepost::check::CheckReport { lock: f0, servers: f1, safe: f2, level: f3, margins: f4, lost_lock: f5, cases: f6, random: f7, warnings: f8, troubles: f9, worst: f10, cures: f11, cost: f12, base: f13, seeds: f14, elapsed_ms: f15, .. } => { let _: *const fencepost::check::LockReport = f0; let _: *const &'static str = f1; let _: *const std::option::Option<bool> = f2; let _: *const fencepost::judge::Level = f3; let _: *const std::vec::Vec<fencepost::check::Margin> = f4; let _: *const std::option::Option<fencepost::check::LostLock> = f5; let _: *const std::vec::Vec<fencepost::check::Case> = f6; let _: *const fencepost::check::RandomRuns = f7; let _: *const std::vec::Vec<std::string::String> = f8; let _: *const std::vec::Vec<fencepost::check::TroubleReport> = f9; let _: *const std::option::Option<fencepost::check::Worst> = f10; let _: *const std::vec::Vec<fencepost::check::CureReport> = f11; let _: *const std::option::Option<fencepost::check::Cost> = f12; let _: *const fencepost::check::Base = f13; let _: *const std::ops::Range<u64> = f14; let _: *const u64 = f15; } } }
fn i4394<'s>(a0: &'s fencepost::check::CheckReport) -> bool { <fencepost::check::CheckReport>::is_all_judged(a0) }
fn i4395<'s>(a0: &'s fencepost::check::CheckReport, a1: &str) -> std::option::Option<&'s fencepost::scenario::Scenario> { <fencepost::check::CheckReport>::run(a0, a1) }
fn i4396<'s>(a0: &'s fencepost::check::CheckReport) -> std::vec::Vec<std::string::String> { <fencepost::check::CheckReport>::run_names(a0) }
fn i4397(it: &fencepost::check::CureReport) { match it { fencepost::check::CureReport { change: f0, settings: f1, code: f2, catch: f3, level: f4, margins: f5, lost_lock: f6, cases: f7, finishes_work: f8, violating: f9, harmful: f10, runs: f11, cost: f12, .. } => { let _: *const std::string::String = f0; let _: *const std::vec::Vec<std::string::String> = f1; let _: *const std::string::String = f2; let _: *const std::string::String = f3; let _: *const fencepost::judge::Level = f4; let _: *const std::vec::Vec<fencepost::check::Margin> = f5; let _: *const std::option::Option<fencepost::check::LostLock> = f6; let _: *const std::vec::Vec<fencepost::check::Case> = f7; let _: *const bool = f8; let _: *const u64 = f9; let _: *const u64 = f10; let _: *const u64 = f11; let _: *const fencepost::check::Cost = f12; } } }
fn i4398(it: &fencepost::check::LockReport) { match it { fencepost::check::LockReport { name: f0, class: f1, library: f2, version: f3, language: f4, server: f5, recipe: f6, has_token: f7, lease_ms: f8, granted_lease_ms: f9, is_renewed: f10, hold_ms: f11, run_version: f12, differs: f13, .. } => { let _: *const std::string::String = f0; let _: *const std::option::Option<std::string::String> = f1; let _: *const std::option::Option<std::string::String> = f2; let _: *const std::option::Option<std::string::String> = f3; let _: *const std::option::Option<std::string::String> = f4; let _: *const std::option::Option<&'static str> = f5; let _: *const &'static str = f6; let _: *const bool = f7; let _: *const std::option::Option<u64> = f8; let _: *const std::option::Option<u64> = f9; let _: *const bool = f10; let _: *const u64 = f11; let _: *const std::option::Option<std::string::String> = f12; let _: *const std::vec::Vec<std::string::String> = f13; } } }
fn i4399(a0: fencepost::check::Check, a1: fencepost::check::Assumed) -> fencepost::check::Check { <fencepost::check::Check>::assume(a0, a1) }
const fn i4400(a0: fencepost::check::Check, a1: bool) -> fencepost::check::Check { <fencepost::check::Check>::rates(a0, a1) }
use fencepost::trial::Doubt as _;
fn i4402(it: &fencepost::trial::Doubt) { match it { fencepost::trial::Doubt { cause: f0, next_step: f1, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; } } }
fn i4403() where fencepost::trial::Doubt: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4404(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::Command { option: f0, problem: f1 } => { let _: *const &'static str = f0; let _: *const std::string::String = f1; } _ => {} } }
fn i4405(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::NoVirtualTime { 0: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
fn i4406(it: &fencepost::trial::TrialError) { match it { fencepost::trial::TrialError::NeedsVirtualTime { 0: f0 } => { let _: *const &'static str = f0; } _ => {} } }
use fencepost::trial::Verification as _;
fn i4408(it: &fencepost::trial::Verification) { match it { fencepost::trial::Verification { passed: f0, ended: f1, output: f2, .. } => { let _: *const bool = f0; let _: *const std::string::String = f1; let _: *const std::vec::Vec<std::string::String> = f2; } } }
fn i4409() where fencepost::trial::Verification: serde::Serialize + std::clone::Clone + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4410<'a>(it: &fencepost::trial::TrialReport<'a>) { match it { fencepost::trial::TrialReport { run: f0, level: f1, warnings: f2, doubts: f3, verification: f4, time: f5, time_reason: f6, replays: f7, repeats: f8, never_began: f9, inconclusive: f10, end: f11, copies: f12, simulated: f13, .. } => { let _: *const fencepost::report::RunReport<'a> = f0; let _: *const fencepost::judge::Level = f1; let _: *const &'a [std::string::String] = f2; let _: *const &'a [fencepost::trial::Doubt] = f3; let _: *const std::option::Option<&'a fencepost::trial::Verification> = f4; let _: *const fencepost::trial::Time = f5; let _: *const std::option::Option<&'a str> = f6; let _: *const std::option::Option<bool> = f7; let _: *const fencepost::trial::Repeats = f8; let _: *const std::vec::Vec<&'static str> = f9; let _: *const &'a [fencepost::trial::Inconclusive] = f10; let _: *const fencepost::trial::End = f11; let _: *const &'a [fencepost::trial::CopyReport] = f12; let _: *const std::option::Option<std::string::String> = f13; } } }
fn i4411(it: &fencepost::trial::Settings) { match it { fencepost::trial::Settings { command: f0, copies: f1, backend: f2, deployment: f3, troubles: f4, stock: f5, seed: f6, limit: f7, limit_follows_lease: f8, max_wait: f9, with: f10, accept: f11, setup: f12, verify: f13, time: f14, .. } => { let _: *const std::vec::Vec<std::ffi::OsString> = f0; let _: *const u16 = f1; let _: *const fencepost::scenario::Backend = f2; let _: *const fencepost::scenario::Deployment = f3; let _: *const std::vec::Vec<fencepost::trial::Trouble> = f4; let _: *const u64 = f5; let _: *const u64 = f6; let _: *const std::time::Duration = f7; let _: *const bool = f8; let _: *const std::option::Option<std::time::Duration> = f9; let _: *const std::option::Option<std::ffi::OsString> = f10; let _: *const std::vec::Vec<fencepost::judge::ViolationKind> = f11; let _: *const std::option::Option<std::ffi::OsString> = f12; let _: *const std::option::Option<std::ffi::OsString> = f13; let _: *const std::option::Option<fencepost::trial::Time> = f14; } } }
use fencepost::trial::Time as _;
fn i4413(it: &fencepost::trial::Time) { match it { fencepost::trial::Time::Virtual {  } => { } _ => {} } }
fn i4414(it: &fencepost::trial::Time) { match it { fencepost::trial::Time::Real {  } => { } _ => {} } }
fn i4415() where fencepost::trial::Time: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::fmt::Display + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4416(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::LateWrite {  } => { } _ => {} } }
fn i4417(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::MasterDies {  } => { } _ => {} } }
fn i4418(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::MasterDiesReplicaBehind {  } => { } _ => {} } }
fn i4419(it: &fencepost::trial::Trouble) { match it { fencepost::trial::Trouble::Clock {  } => { } _ => {} } }
const fn i4420() -> &'static [fencepost::trial::Trouble] { <fencepost::trial::Trouble>::list() }
fn i4421(it: &fencepost::trial::Trial) { match it { fencepost::trial::Trial { scenario: f0, outcome: f1, copies: f2, never_began: f3, inconclusive: f4, end: f5, misspelt: f6, doubts: f7, verification: f8, warnings: f9, time: f10, time_reason: f11, .. } => { let _: *const fencepost::scenario::Scenario = f0; let _: *const fencepost::scenario::Outcome = f1; let _: *const std::vec::Vec<fencepost::trial::CopyReport> = f2; let _: *const std::vec::Vec<fencepost::trial::Trouble> = f3; let _: *const std::vec::Vec<fencepost::trial::Inconclusive> = f4; let _: *const fencepost::trial::End = f5; let _: *const std::vec::Vec<std::string::String> = f6; let _: *const std::vec::Vec<fencepost::trial::Doubt> = f7; let _: *const std::option::Option<fencepost::trial::Verification> = f8; let _: *const std::vec::Vec<std::string::String> = f9; let _: *const fencepost::trial::Time = f10; let _: *const std::option::Option<std::string::String> = f11; } } }
fn i4422<'s>(a0: &'s fencepost::trial::Trial) -> bool { <fencepost::trial::Trial>::has_failed(a0) }
fn i4423<'s>(a0: &'s fencepost::trial::Trial) -> fencepost::judge::Level { <fencepost::trial::Trial>::level(a0) }
use fencepost::faults::FaultLimits as _;
use fencepost::faults::MASTER as _;
fn i4426<'a>(it: &fencepost::report::RunReport<'a>) { match it { fencepost::report::RunReport { scenario: f0, seed: f1, digest: f2, backend: f3, recipe: f4, fencing: f5, simulated_ms: f6, events: f7, messages: f8, stock_initial: f9, stock_remaining: f10, sold: f11, oversold: f12, missing: f13, doubled: f14, fenced_off: f15, max_holders: f16, waits: f17, violations: f18, unjudged: f19, faults: f20, expected: f21, as_expected: f22, level: f23, untested: f24, warnings: f25, .. } => { let _: *const &'a str = f0; let _: *const u64 = f1; let _: *const fencepost::world::Digest = f2; let _: *const std::option::Option<&'static str> = f3; let _: *const &'static str = f4; let _: *const fencepost_models::shop::Fencing = f5; let _: *const u64 = f6; let _: *const u64 = f7; let _: *const u64 = f8; let _: *const u64 = f9; let _: *const u64 = f10; let _: *const u64 = f11; let _: *const u64 = f12; let _: *const u64 = f13; let _: *const u64 = f14; let _: *const u64 = f15; let _: *const usize = f16; let _: *const fencepost::report::WaitsReport = f17; let _: *const std::vec::Vec<fencepost::report::ViolationReport<'a>> = f18; let _: *const &'a [fencepost::judge::Unjudged] = f19; let _: *const std::vec::Vec<fencepost::report::FaultReport> = f20; let _: *const std::option::Option<std::vec::Vec<fencepost::judge::ViolationKind>> = f21; let _: *const bool = f22; let _: *const fencepost::judge::Level = f23; let _: *const std::option::Option<fencepost::hunt::Untested> = f24; let _: *const std::vec::Vec<std::string::String> = f25; } } }
fn i4427(it: &fencepost::corpus::Known) { match it { fencepost::corpus::Known { name: f0, group: f1, toml: f2, .. } => { let _: *const &'static str = f0; let _: *const &'static str = f1; let _: *const &'static str = f2; } } }
use fencepost::scenario::FaultLimits as _;
fn i4429(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::Etcd { 0: f0 } => { let _: *const fencepost::scenario::Etcd = f0; } _ => {} } }
fn i4430(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::Consul { 0: f0 } => { let _: *const fencepost::scenario::Consul = f0; } _ => {} } }
fn i4431(it: &fencepost::scenario::Backend) { match it { fencepost::scenario::Backend::MySql { 0: f0 } => { let _: *const fencepost::scenario::MySql = f0; } _ => {} } }
fn i4432() -> &'static [fencepost::scenario::Backend] { <fencepost::scenario::Backend>::list() }
fn i4433(it: &fencepost::scenario::Version) { match it { fencepost::scenario::Version::Etcd { 0: f0 } => { let _: *const fencepost::scenario::EtcdRelease = f0; } _ => {} } }
fn i4434(it: &fencepost::scenario::Version) { match it { fencepost::scenario::Version::MySql { 0: f0 } => { } _ => {} } }
fn i4435(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::EtcdMutex { 0: f0 } => { let _: *const fencepost::scenario::EtcdLockSettings = f0; } _ => {} } }
fn i4436(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::EtcdElection { 0: f0 } => { let _: *const fencepost::scenario::EtcdLockSettings = f0; } _ => {} } }
fn i4437(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::ConsulLock { 0: f0 } => { let _: *const fencepost::scenario::ConsulLockSettings = f0; } _ => {} } }
fn i4438(it: &fencepost::scenario::Recipe) { match it { fencepost::scenario::Recipe::GetLock { 0: f0 } => { } _ => {} } }
fn i4439() -> &'static [fencepost::scenario::Recipe] { <fencepost::scenario::Recipe>::list() }
fn i4440(it: &fencepost::scenario::Scenario) { match it { fencepost::scenario::Scenario { title: f0, explain: f1, cures: f2, seed: f3, duration: f4, backend: f5, deployment: f6, lock: f7, shop: f8, load: f9, network: f10, faults: f11, random_faults: f12, random_on: f13, random_focused: f14, random_pairs: f15, random_limits: f16, limits: f17, stuck_after: f18, max_wait: f19, invariants: f20, expect: f21, tasks: f22, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::vec::Vec<std::string::String> = f2; let _: *const u64 = f3; let _: *const std::time::Duration = f4; let _: *const std::option::Option<fencepost::scenario::Backend> = f5; let _: *const fencepost::scenario::Deployment = f6; let _: *const fencepost::scenario::Recipe = f7; let _: *const fencepost::scenario::Shop = f8; let _: *const std::option::Option<fencepost_models::load::LoadSettings> = f9; let _: *const fencepost::scenario::NetworkSettings = f10; let _: *const fencepost_faults::Plan = f11; let _: *const std::option::Option<fencepost_faults::RandomFaults> = f12; let _: *const std::option::Option<fencepost_faults::FaultTargets> = f13; let _: *const bool = f14; let _: *const bool = f15; let _: *const fencepost_faults::FaultLimits = f16; let _: *const fencepost::world::Limits = f17; let _: *const std::option::Option<std::time::Duration> = f18; let _: *const std::option::Option<std::time::Duration> = f19; let _: *const std::vec::Vec<fencepost::judge::Invariant> = f20; let _: *const std::option::Option<std::collections::BTreeSet<fencepost::judge::ViolationKind>> = f21; let _: *const std::vec::Vec<fencepost::scenario::Task> = f22; } } }
fn i4441() where fencepost::scenario::Scenario: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::judge::Level as _;
fn i4443(it: &fencepost::judge::Level) { match it { fencepost::judge::Level::Holds {  } => { } _ => {} } }
fn i4444(it: &fencepost::judge::Level) { match it { fencepost::judge::Level::NotJudged {  } => { } _ => {} } }
fn i4445(it: &fencepost::judge::Level) { match it { fencepost::judge::Level::Overlaps {  } => { } _ => {} } }
fn i4446(it: &fencepost::judge::Level) { match it { fencepost::judge::Level::GetsStuck {  } => { } _ => {} } }
fn i4447(it: &fencepost::judge::Level) { match it { fencepost::judge::Level::LosesData {  } => { } _ => {} } }
fn i4448(a0: impl std::iter::IntoIterator<Item = fencepost::judge::ViolationKind>) -> fencepost::judge::Level { <fencepost::judge::Level>::of(a0) }
const fn i4449(a0: fencepost::judge::Level) -> &'static str { <fencepost::judge::Level>::as_str(a0) }
fn i4450() where fencepost::judge::Level: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::Ord + std::cmp::PartialEq + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Balance as _;
fn i4452(it: &fencepost::scenario::Balance) { match it { fencepost::scenario::Balance::RoundRobin {  } => { } _ => {} } }
fn i4453(it: &fencepost::scenario::Balance) { match it { fencepost::scenario::Balance::First {  } => { } _ => {} } }
const i4454: &'static [(&'static str,fencepost::scenario::Balance,)] = <fencepost::scenario::Balance>::ALL;
const fn i4455(a0: fencepost::scenario::Balance) -> &'static str { <fencepost::scenario::Balance>::as_str(a0) }
fn i4456() where fencepost::scenario::Balance: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::MySql as _;
fn i4458(it: &fencepost::scenario::MySql) { match it { fencepost::scenario::MySql { wait_timeout: f0, replicas: f1, galera_nodes: f2, balance: f3, pool: f4, .. } => { let _: *const std::time::Duration = f0; let _: *const u16 = f1; let _: *const u16 = f2; let _: *const fencepost::scenario::Balance = f3; let _: *const bool = f4; } } }
fn i4459() where fencepost::scenario::MySql: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4460(it: &fencepost::scenario::PostgreSql) { match it { fencepost::scenario::PostgreSql { replicas: f0, server: f1, keepalive: f2, pooler: f3, pool: f4, pooler_keepalive: f5, user_timeout: f6, .. } => { let _: *const u16 = f0; let _: *const fencepost_models::postgresql::ServerSettings = f1; let _: *const fencepost::world::Keepalive = f2; let _: *const std::option::Option<fencepost_models::postgresql::PoolMode> = f3; let _: *const fencepost_models::postgresql::PoolerSettings = f4; let _: *const fencepost::world::Keepalive = f5; let _: *const std::time::Duration = f6; } } }
use fencepost::scenario::Consul as _;
fn i4462(it: &fencepost::scenario::Consul) { match it { fencepost::scenario::Consul { servers: f0, raft_multiplier: f1, .. } => { let _: *const u16 = f0; let _: *const u32 = f1; } } }
fn i4463() where fencepost::scenario::Consul: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::ConsulLockSettings as _;
fn i4465(it: &fencepost::scenario::ConsulLockSettings) { match it { fencepost::scenario::ConsulLockSettings { key: f0, ttl: f1, lock_delay: f2, health_check: f3, deletes: f4, monitor_retries: f5, monitor_retry_time: f6, on_lost: f7, token: f8, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const u32 = f5; let _: *const std::time::Duration = f6; let _: *const fencepost_models::locks::curator::Reaction = f7; let _: *const fencepost::scenario::ConsulToken = f8; } } }
fn i4466() where fencepost::scenario::ConsulLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::ConsulToken as _;
fn i4468(it: &fencepost::scenario::ConsulToken) { match it { fencepost::scenario::ConsulToken::LockIndex {  } => { } _ => {} } }
fn i4469(it: &fencepost::scenario::ConsulToken) { match it { fencepost::scenario::ConsulToken::ModifyIndex {  } => { } _ => {} } }
fn i4470() where fencepost::scenario::ConsulToken: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::Etcd as _;
fn i4472(it: &fencepost::scenario::Etcd) { match it { fencepost::scenario::Etcd { servers: f0, heartbeat_interval: f1, election_timeout: f2, auto_compaction_retention: f3, .. } => { let _: *const u16 = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::option::Option<std::time::Duration> = f3; } } }
fn i4473() where fencepost::scenario::Etcd: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::EtcdLockSettings as _;
fn i4475(it: &fencepost::scenario::EtcdLockSettings) { match it { fencepost::scenario::EtcdLockSettings { name: f0, ttl: f1, on_lost: f2, has_stock: f3, compares_key: f4, serializable_reads: f5, dial_keep_alive_time: f6, dial_keep_alive_timeout: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const fencepost_models::locks::curator::Reaction = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const bool = f5; let _: *const std::option::Option<std::time::Duration> = f6; let _: *const std::time::Duration = f7; } } }
fn i4476() where fencepost::scenario::EtcdLockSettings: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::scenario::EtcdRelease as _;
fn i4478(it: &fencepost::scenario::EtcdRelease) { match it { fencepost::scenario::EtcdRelease::Etcd34 {  } => { } _ => {} } }
fn i4479(it: &fencepost::scenario::EtcdRelease) { match it { fencepost::scenario::EtcdRelease::Etcd36 {  } => { } _ => {} } }
const i4480: &'static [(&'static str,fencepost::scenario::EtcdRelease,)] = <fencepost::scenario::EtcdRelease>::ALL;
const fn i4481(a0: fencepost::scenario::EtcdRelease) -> &'static str { <fencepost::scenario::EtcdRelease>::as_str(a0) }
const fn i4482(a0: fencepost::scenario::EtcdRelease) -> &'static str { <fencepost::scenario::EtcdRelease>::product(a0) }
fn i4483() where fencepost::scenario::EtcdRelease: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::models::locks::Reaction as _;
use fencepost::models::locks::rows::dynamodb::DynamoDbVersion as _;
fn i4486(it: &fencepost_models::locks::shedlock::ShedLockSettings) { match it { fencepost_models::locks::shedlock::ShedLockSettings { key: f0, lock_at_most_for: f1, lock_at_least_for: f2, keep_alive: f3, safe_update: f4, resends: f5, clock: f6, pool_wait: f7, auto_commit: f8, timeout: f9, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const bool = f5; let _: *const fencepost_models::locks::lease_row::Clock = f6; let _: *const std::time::Duration = f7; let _: *const bool = f8; let _: *const std::time::Duration = f9; } } }
fn i4487(it: &fencepost_models::locks::lock_registry::LockRegistrySettings) { match it { fencepost_models::locks::lock_registry::LockRegistrySettings { key: f0, expire_after: f1, idle_between_tries: f2, timeout: f3, resends: f4, retry: f5, local_unlock: f6, threads: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const bool = f4; let _: *const std::time::Duration = f5; let _: *const fencepost_models::locks::lock_registry::LocalUnlock = f6; let _: *const u16 = f7; } } }
fn i4488(it: &fencepost_models::zookeeper::client::SessionEnd) { match it { fencepost_models::zookeeper::client::SessionEnd { by_client: f0, curator_percent: f1, max_reconnect_wait: f2, is_ignored: f3, waits_for_itself: f4, interrupts_wait: f5, .. } => { let _: *const std::option::Option<bool> = f0; let _: *const u32 = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const bool = f5; } } }
fn i4489(it: &fencepost_models::locks::rows::quartz::QuartzSettings) { match it { fencepost_models::locks::rows::quartz::QuartzSettings { name: f0, checkin_interval: f1, idle_wait: f2, db_retry_interval: f3, requests_recovery: f4, pool_validates: f5, auto_commit: f6, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const bool = f4; let _: *const bool = f5; let _: *const bool = f6; } } }
fn i4490(it: &fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings) { match it { fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings { lock: f0, renewal: f1, renew_every: f2, on_lost: f3, release: f4, keeps_value: f5, .. } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; let _: *const fencepost_models::locks::redis::Renewal = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const fencepost_models::locks::redis::set_nx_renewed::OnLost = f3; let _: *const fencepost_models::locks::redis::Release = f4; let _: *const bool = f5; } } }
use fencepost::prelude as _;
use fencepost::prelude::Claims as _;
use fencepost::prelude::ViolationKind as _;
fn i4494(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::LostLock {  } => { } _ => {} } }
use fencepost::prelude::own as _;
use fencepost::prelude::Node as _;
use fencepost::prelude::OwnLock as _;
use fencepost::prelude::ReleaseOutcome as _;
use fencepost::prelude::report as _;
use fencepost::prelude::FaultKind as _;
use fencepost::prelude::Fencing as _;
use fencepost::prelude::Recipe as _;
use fencepost::prelude::Scenario as _;
fn i4504(it: &fencepost::scenario::Scenario) { match it { fencepost::scenario::Scenario { title: f0, explain: f1, cures: f2, seed: f3, duration: f4, backend: f5, deployment: f6, lock: f7, shop: f8, load: f9, network: f10, faults: f11, random_faults: f12, random_on: f13, random_focused: f14, random_pairs: f15, random_limits: f16, limits: f17, stuck_after: f18, max_wait: f19, judges_lost_lock: f20, invariants: f21, expect: f22, tasks: f23, .. } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::vec::Vec<std::string::String> = f2; let _: *const u64 = f3; let _: *const std::time::Duration = f4; let _: *const std::option::Option<fencepost::scenario::Backend> = f5; let _: *const fencepost::scenario::Deployment = f6; let _: *const fencepost::scenario::Recipe = f7; let _: *const fencepost::scenario::Shop = f8; let _: *const std::option::Option<fencepost_models::load::LoadSettings> = f9; let _: *const fencepost::scenario::NetworkSettings = f10; let _: *const fencepost_faults::Plan = f11; let _: *const std::option::Option<fencepost_faults::RandomFaults> = f12; let _: *const std::option::Option<fencepost_faults::FaultTargets> = f13; let _: *const bool = f14; let _: *const bool = f15; let _: *const fencepost_faults::FaultLimits = f16; let _: *const fencepost::world::Limits = f17; let _: *const std::option::Option<std::time::Duration> = f18; let _: *const std::option::Option<std::time::Duration> = f19; let _: *const bool = f20; let _: *const std::vec::Vec<fencepost::judge::Invariant> = f21; let _: *const std::option::Option<std::collections::BTreeSet<fencepost::judge::ViolationKind>> = f22; let _: *const std::vec::Vec<fencepost::scenario::Task> = f23; } } }
use fencepost::check::Recommendation as _;
fn i4506(it: &fencepost::check::Recommendation) { match it { fencepost::check::Recommendation { changes: f0, settings: f1, level: f2, groups: f3, code: f4, catch: f5, .. } => { let _: *const std::vec::Vec<std::string::String> = f0; let _: *const std::vec::Vec<std::string::String> = f1; let _: *const fencepost::judge::Level = f2; let _: *const std::vec::Vec<fencepost::check::GroupReport> = f3; let _: *const std::string::String = f4; let _: *const std::string::String = f5; } } }
fn i4507() where fencepost::check::Recommendation: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4508(it: &fencepost::check::CheckReport) { match it { fencepost::check::CheckReport { lock: f0, servers: f1, safe: f2, level: f3, groups: f4, search: f5, margins: f6, lost_lock: f7, cases: f8, random: f9, warnings: f10, recommendation: f11, troubles: f12, worst: f13, cures: f14, cost: f15, base: f16, seeds: f17, elapsed_ms: f18, .. } => { let _: *const fencepost::check::LockReport = f0; let _: *const &'static str = f1; let _: *const std::option::Option<bool> = f2; let _: *const fencepost::judge::Level = f3; let _: *const std::vec::Vec<fencepost::check::GroupReport> = f4; let _: *const fencepost::check::Tried = f5; let _: *const std::vec::Vec<fencepost::check::Margin> = f6; let _: *const std::option::Option<fencepost::check::LostLock> = f7; let _: *const std::vec::Vec<fencepost::check::Case> = f8; let _: *const fencepost::check::RandomRuns = f9; let _: *const std::vec::Vec<std::string::String> = f10; let _: *const std::option::Option<fencepost::check::Recommendation> = f11; let _: *const std::vec::Vec<fencepost::check::TroubleReport> = f12; let _: *const std::option::Option<fencepost::check::Worst> = f13; let _: *const std::vec::Vec<fencepost::check::CureReport> = f14; let _: *const std::option::Option<fencepost::check::Cost> = f15; let _: *const fencepost::check::Base = f16; let _: *const std::ops::Range<u64> = f17; let _: *const u64 = f18; } } }
fn i4509(it: &fencepost::check::CureReport) { match it { fencepost::check::CureReport { change: f0, settings: f1, code: f2, catch: f3, level: f4, search: f5, margins: f6, lost_lock: f7, cases: f8, finishes_work: f9, violating: f10, harmful: f11, runs: f12, cost: f13, .. } => { let _: *const std::string::String = f0; let _: *const std::vec::Vec<std::string::String> = f1; let _: *const std::string::String = f2; let _: *const std::string::String = f3; let _: *const fencepost::judge::Level = f4; let _: *const fencepost::check::Tried = f5; let _: *const std::vec::Vec<fencepost::check::Margin> = f6; let _: *const std::option::Option<fencepost::check::LostLock> = f7; let _: *const std::vec::Vec<fencepost::check::Case> = f8; let _: *const bool = f9; let _: *const u64 = f10; let _: *const u64 = f11; let _: *const u64 = f12; let _: *const fencepost::check::Cost = f13; } } }
use fencepost::check::GroupReport as _;
fn i4511(it: &fencepost::check::GroupReport) { match it { fencepost::check::GroupReport { name: f0, level: f1, cause: f2, .. } => { let _: *const &'static str = f0; let _: *const fencepost::judge::Level = f1; let _: *const std::option::Option<std::string::String> = f2; } } }
fn i4512() where fencepost::check::GroupReport: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::check::Tried as _;
fn i4514(it: &fencepost::check::Tried) { match it { fencepost::check::Tried { base_runs: f0, moments: f1, runs: f2, left_out: f3, .. } => { let _: *const u64 = f0; let _: *const u64 = f1; let _: *const u64 = f2; let _: *const std::vec::Vec<std::string::String> = f3; } } }
fn i4515() where fencepost::check::Tried: serde::Serialize + std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
const fn i4516(a0: fencepost::check::Check, a1: bool) -> fencepost::check::Check { <fencepost::check::Check>::accept_overlaps(a0, a1) }
fn i4517<'s>(a0: &'s fencepost::check::Check, a1: &mut fencepost::check::CheckReport, a2: fencepost::check::Progress<'_>) -> std::result::Result<(), fencepost::check::CheckError> { <fencepost::check::Check>::recommend(a0, a1, a2) }
fn i4518<'a>(it: &fencepost::trial::TrialReport<'a>) { match it { fencepost::trial::TrialReport { run: f0, level: f1, groups: f2, warnings: f3, doubts: f4, verification: f5, time: f6, time_reason: f7, replays: f8, repeats: f9, never_began: f10, inconclusive: f11, end: f12, copies: f13, simulated: f14, .. } => { let _: *const fencepost::report::RunReport<'a> = f0; let _: *const fencepost::judge::Level = f1; let _: *const &'a [fencepost::check::GroupReport] = f2; let _: *const &'a [std::string::String] = f3; let _: *const &'a [fencepost::trial::Doubt] = f4; let _: *const std::option::Option<&'a fencepost::trial::Verification> = f5; let _: *const fencepost::trial::Time = f6; let _: *const std::option::Option<&'a str> = f7; let _: *const std::option::Option<bool> = f8; let _: *const fencepost::trial::Repeats = f9; let _: *const std::vec::Vec<&'static str> = f10; let _: *const &'a [fencepost::trial::Inconclusive] = f11; let _: *const fencepost::trial::End = f12; let _: *const &'a [fencepost::trial::CopyReport] = f13; let _: *const std::option::Option<std::string::String> = f14; } } }
#[cfg(feature = "redis")] use fencepost::prelude::own::redis as _;
use fencepost::prelude::own::zookeeper as _;
use fencepost::prelude::own::Bytes as _;
use fencepost::prelude::own::OwnLock as _;
use fencepost::prelude::own::machine as _;
use fencepost::prelude::own::Message as _;
use fencepost::prelude::own::Name as _;
use fencepost::prelude::own::Note as _;
use fencepost::prelude::own::ReleaseOutcome as _;
use fencepost::prelude::own::Connection as _;
use fencepost::prelude::own::Host as _;
use fencepost::prelude::own::TimedOut as _;
use fencepost::prelude::own::Random as _;
use fencepost::prelude::own::Reply as _;
use fencepost::prelude::own::BuyerSettings as _;
use fencepost::prelude::own::LocalClock as _;
use fencepost::prelude::own::Mono as _;
use fencepost::prelude::own::Wall as _;
use fencepost::prelude::own::NoSuchNode as _;
use fencepost::prelude::own::Node as _;
use fencepost::prelude::own::NotConnected as _;
use fencepost::prelude::own::OwnRecipe as _;
use fencepost::prelude::own::recipe as _;
use fencepost::prelude::own::worker as _;
use fencepost::prelude::own::OwnServers as _;
use fencepost::prelude::report::html as _;
use fencepost::prelude::report::jsonl as _;
use fencepost::prelude::report::operations as _;
use fencepost::prelude::report::perfetto as _;
use fencepost::prelude::report::SHIVIZ_REGEX as _;
use fencepost::prelude::report::shiviz as _;
use fencepost::prelude::report::TextOptions as _;
use fencepost::prelude::report::text as _;
use fencepost::prelude::report::write_text as _;
use fencepost::prelude::report::trace as _;
use fencepost::prelude::report::FaultReport as _;
use fencepost::prelude::report::RunReport as _;
use fencepost::prelude::report::ViolationReport as _;
use fencepost::prelude::report::WaitsReport as _;
use fencepost::prelude::report::json as _;
fn i4559(it: &fencepost::scenario::PostgreSql) { match it { fencepost::scenario::PostgreSql { replicas: f0, server: f1, keepalive: f2, pooler: f3, pool: f4, pooler_keepalive: f5, user_timeout: f6, has_application_pool: f7, .. } => { let _: *const u16 = f0; let _: *const fencepost_models::postgresql::ServerSettings = f1; let _: *const fencepost::world::Keepalive = f2; let _: *const std::option::Option<fencepost_models::postgresql::PoolMode> = f3; let _: *const fencepost_models::postgresql::PoolerSettings = f4; let _: *const fencepost::world::Keepalive = f5; let _: *const std::time::Duration = f6; let _: *const bool = f7; } } }
fn i4560(it: &fencepost::scenario::ConsulLockSettings) { match it { fencepost::scenario::ConsulLockSettings { key: f0, ttl: f1, lock_delay: f2, health_check: f3, agent: f4, deletes: f5, monitor_retries: f6, monitor_retry_time: f7, on_lost: f8, token: f9, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const bool = f5; let _: *const u32 = f6; let _: *const std::time::Duration = f7; let _: *const fencepost_models::locks::curator::Reaction = f8; let _: *const fencepost::scenario::ConsulToken = f9; } } }
fn i4561(it: &fencepost::scenario::EtcdLockSettings) { match it { fencepost::scenario::EtcdLockSettings { name: f0, ttl: f1, on_lost: f2, has_stock: f3, compares_key: f4, serializable_reads: f5, dial_keep_alive_time: f6, dial_keep_alive_timeout: f7, dial_timeout: f8, first_renewal: f9, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const fencepost_models::locks::curator::Reaction = f2; let _: *const bool = f3; let _: *const bool = f4; let _: *const bool = f5; let _: *const std::option::Option<std::time::Duration> = f6; let _: *const std::time::Duration = f7; let _: *const std::option::Option<std::time::Duration> = f8; let _: *const std::time::Duration = f9; } } }
#[cfg(feature = "redis")] use fencepost::prelude::own::redis::ConnectionManager as _;
#[cfg(feature = "redis")] use fencepost::prelude::own::redis::Connection as _;
use fencepost::prelude::own::zookeeper::Event as _;
use fencepost::prelude::own::zookeeper::Events as _;
use fencepost::prelude::own::zookeeper::KeeperState as _;
use fencepost::prelude::own::zookeeper::Answer as _;
use fencepost::prelude::own::zookeeper::CreateMode as _;
use fencepost::prelude::own::zookeeper::ErrorCode as _;
use fencepost::prelude::own::zookeeper::EventKind as _;
use fencepost::prelude::own::zookeeper::Op as _;
use fencepost::prelude::own::zookeeper::SessionId as _;
use fencepost::prelude::own::zookeeper::Stat as _;
use fencepost::prelude::own::zookeeper::WatchedEvent as _;
use fencepost::prelude::own::zookeeper::Zxid as _;
use fencepost::prelude::own::zookeeper::ZooKeeper as _;
use fencepost::prelude::own::machine::NodeId as _;
use fencepost::prelude::own::machine::ConnectionId as _;
use fencepost::prelude::own::machine::TimerId as _;
use fencepost::prelude::own::machine::DiskToken as _;
use fencepost::prelude::own::machine::InputId as _;
use fencepost::prelude::own::machine::CloseReason as _;
use fencepost::prelude::own::machine::Input as _;
use fencepost::prelude::own::machine::Effect as _;
use fencepost::prelude::own::machine::DiskOperation as _;
use fencepost::prelude::own::machine::Files as _;
use fencepost::prelude::own::machine::LOST_AND_FOUND as _;
use fencepost::prelude::own::machine::Boot as _;
use fencepost::prelude::own::machine::Machine as _;
use fencepost::prelude::own::machine::Context as _;
use fencepost::prelude::report::html::claim as _;
use fencepost::prelude::report::html::Beside as _;
use fencepost::prelude::report::html::Besides as _;
use fencepost::prelude::report::html::Shown as _;
use fencepost::prelude::report::html::page as _;
fn i4596(it: &fencepost_models::shop::LockUse) { match it { fencepost_models::shop::LockUse { try_for: f0, redisson: f1, set_nx_on_extend: f2, ignores_loss: f3, initial_ttl: f4, without_lock: f5, commit: f6, second_lock: f7, conversion: f8, session_end: f9, job: f10, subscriptions: f11, hold: f12, rivals_after: f13, token_from: f14, .. } => { let _: *const std::option::Option<std::time::Duration> = f0; let _: *const fencepost_models::locks::redisson::RedissonOptions = f1; let _: *const bool = f2; let _: *const bool = f3; let _: *const std::option::Option<std::time::Duration> = f4; let _: *const fencepost_models::shop::WithoutLock = f5; let _: *const fencepost_models::shop::Commit = f6; let _: *const fencepost_models::shop::SecondLock = f7; let _: *const fencepost_models::shop::Conversion = f8; let _: *const fencepost_models::zookeeper::client::SessionEnd = f9; let _: *const std::option::Option<fencepost_models::shop::Schedule> = f10; let _: *const fencepost_models::locks::redisson::Subscriptions = f11; let _: *const std::option::Option<(std::time::Duration,std::time::Duration,)> = f12; let _: *const std::time::Duration = f13; let _: *const fencepost_models::shop::TokenFrom = f14; } } }
use fencepost_models::shop::TokenFrom as _;
fn i4598(it: &fencepost_models::shop::TokenFrom) { match it { fencepost_models::shop::TokenFrom::Lock {  } => { } _ => {} } }
fn i4599(it: &fencepost_models::shop::TokenFrom) { match it { fencepost_models::shop::TokenFrom::Store {  } => { } _ => {} } }
const i4600: &'static [(&'static str,fencepost_models::shop::TokenFrom,)] = <fencepost_models::shop::TokenFrom>::ALL;
const fn i4601(a0: fencepost_models::shop::TokenFrom) -> &'static str { <fencepost_models::shop::TokenFrom>::as_str(a0) }
fn i4602() where fencepost_models::shop::TokenFrom: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::default::Default + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4603(it: &fencepost::judge::ViolationKind) { match it { fencepost::judge::ViolationKind::NoProgress {  } => { } _ => {} } }
use fencepost::prelude::TokenFrom as _;
fn i4605<'de>(_: &fencepost::trial::Time) { fn has<'de, X: serde::Deserialize<'de>>() {} has::<fencepost::trial::Time>() }
fn i4606<'a>(it: &fencepost::trial::TrialReport<'a>) { match it { fencepost::trial::TrialReport { run: f0, level: f1, groups: f2, warnings: f3, doubts: f4, verification: f5, time: f6, date: f7, time_reason: f8, replays: f9, repeats: f10, never_began: f11, inconclusive: f12, end: f13, copies: f14, simulated: f15, .. } => { let _: *const fencepost::report::RunReport<'a> = f0; let _: *const fencepost::judge::Level = f1; let _: *const &'a [fencepost::check::GroupReport] = f2; let _: *const &'a [std::string::String] = f3; let _: *const &'a [fencepost::trial::Doubt] = f4; let _: *const std::option::Option<&'a fencepost::trial::Verification> = f5; let _: *const fencepost::trial::Time = f6; let _: *const std::string::String = f7; let _: *const std::option::Option<&'a str> = f8; let _: *const std::option::Option<bool> = f9; let _: *const fencepost::trial::Repeats = f10; let _: *const std::vec::Vec<&'static str> = f11; let _: *const &'a [fencepost::trial::Inconclusive] = f12; let _: *const fencepost::trial::End = f13; let _: *const &'a [fencepost::trial::CopyReport] = f14; let _: *const std::option::Option<std::string::String> = f15; } } }
use fencepost::scenario::TokenFrom as _;
use fencepost::models::shop::TokenFrom as _;
fn i4609<This: fencepost::claim::Claims>(a0: This, a1: fencepost::prelude::Faults) -> fencepost::claim::Search where This: std::convert::Into<fencepost::scenario::Scenario> { This::search(a0, a1) }
use fencepost::prelude::Faults as _;
fn i4611(it: &fencepost::prelude::Faults) { match it { fencepost::prelude::Faults { .. } => { } } }
fn i4612() -> fencepost::prelude::Faults { <fencepost::prelude::Faults>::all() }
fn i4613() -> fencepost::prelude::Faults { <fencepost::prelude::Faults>::everyday() }
fn i4614(a0: fencepost::prelude::Faults, a1: std::time::Duration) -> fencepost::prelude::Faults { <fencepost::prelude::Faults>::pause(a0, a1) }
fn i4615(a0: fencepost::prelude::Faults, a1: std::time::Duration) -> fencepost::prelude::Faults { <fencepost::prelude::Faults>::cut(a0, a1) }
fn i4616(a0: fencepost::prelude::Faults, a1: std::time::Duration) -> fencepost::prelude::Faults { <fencepost::prelude::Faults>::clock(a0, a1) }
fn i4617(a0: fencepost::prelude::Faults, a1: std::time::Duration) -> fencepost::prelude::Faults { <fencepost::prelude::Faults>::late_write(a0, a1) }
fn i4618() where fencepost::prelude::Faults: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost::prelude::Backend as _;
fn i4620() -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::redis() }
fn i4621() -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::sentinel() }
fn i4622() -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::redlock() }
fn i4623() -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::zookeeper() }
fn i4624(a0: fencepost::scenario::Scenario, a1: fencepost_models::shop::TokenFrom) -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::with_token(a0, a1) }
use fencepost::claim::Faults as _;
use fencepost::claim::Search as _;
fn i4627(it: &fencepost::claim::Search) { match it { fencepost::claim::Search { .. } => { } } }
fn i4628(a0: fencepost::claim::Search, a1: impl std::convert::Into<fencepost::judge::ViolationKind>) -> fencepost::claim::Found { <fencepost::claim::Search>::must_find(a0, a1) }
fn i4629(a0: fencepost::claim::Search, a1: impl std::convert::Into<fencepost::judge::ViolationKind>) { <fencepost::claim::Search>::must_never(a0, a1) }
fn i4630() where fencepost::claim::Search: std::marker::Send + std::marker::Sync + std::marker::Unpin {}
fn i4631<'s>(a0: &'s fencepost::claim::Found) -> std::string::String { <fencepost::claim::Found>::story(a0) }
use fencepost_test::Failure as _;
fn i4633(it: &fencepost_test::Failure) { match it { fencepost_test::Failure { .. } => { } } }
fn i4634<'s>(a0: &'s fencepost_test::Failure) -> std::string::String { <fencepost_test::Failure>::story(a0) }
fn i4635() where fencepost_test::Failure: std::clone::Clone + std::fmt::Debug + std::fmt::Display + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_test::Gate as _;
fn i4637<'t>(it: &fencepost_test::Gate<'t>) { match it { fencepost_test::Gate { .. } => { } } }
fn i4638<'t, T: std::process::Termination>(a0: impl std::ops::FnOnce() -> T + std::marker::Send + 't) -> fencepost_test::Gate<'t> { <fencepost_test::Gate<'t>>::new::<T>(a0) }
fn i4639<'t, T: std::process::Termination>(a0: fencepost_test::Gate<'t>, a1: impl std::ops::FnOnce() -> T + std::marker::Send + 't) -> fencepost_test::Gate<'t> { <fencepost_test::Gate<'t>>::setup::<T>(a0, a1) }
fn i4640<'t, T: std::process::Termination>(a0: fencepost_test::Gate<'t>, a1: impl std::ops::FnOnce() -> T + std::marker::Send + 't) -> fencepost_test::Gate<'t> { <fencepost_test::Gate<'t>>::verify::<T>(a0, a1) }
fn i4641<'t>(a0: fencepost_test::Gate<'t>, a1: &str, a2: impl std::string::ToString) -> fencepost_test::Gate<'t> { <fencepost_test::Gate<'t>>::option(a0, a1, a2) }
fn i4642<'t>(a0: fencepost_test::Gate<'t>) { <fencepost_test::Gate<'t>>::must_hold(a0) }
fn i4643<'t>(a0: fencepost_test::Gate<'t>) -> fencepost_test::Failure { <fencepost_test::Gate<'t>>::must_fail(a0) }
fn i4644<'t>(_: &fencepost_test::Gate<'t>) { fn has<'t, X: std::marker::Send>() {} has::<fencepost_test::Gate<'t>>() }
fn i4645<'t>(_: &fencepost_test::Gate<'t>) { fn has<'t, X: std::marker::Unpin>() {} has::<fencepost_test::Gate<'t>>() }
use fencepost_faults::When as _;
fn i4647(it: &fencepost_faults::When) { match it { fencepost_faults::When::Start {  } => { } _ => {} } }
fn i4648(it: &fencepost_faults::When) { match it { fencepost_faults::When::Acquired {  } => { } _ => {} } }
fn i4649(it: &fencepost_faults::When) { match it { fencepost_faults::When::StockSeen {  } => { } _ => {} } }
fn i4650() where fencepost_faults::When: std::clone::Clone + std::cmp::Eq + std::cmp::PartialEq + std::fmt::Debug + std::marker::Copy + std::marker::Send + std::marker::Sync + std::marker::Unpin {}
use fencepost_faults::Who as _;
fn i4652<'a>(it: &fencepost_faults::Who<'a>) { match it { fencepost_faults::Who::Holder {  } => { } _ => {} } }
fn i4653<'a>(it: &fencepost_faults::Who<'a>) { match it { fencepost_faults::Who::Master {  } => { } _ => {} } }
fn i4654<'a>(it: &fencepost_faults::Who<'a>) { match it { fencepost_faults::Who::Store {  } => { } _ => {} } }
fn i4655<'a>(it: &fencepost_faults::Who<'a>) { match it { fencepost_faults::Who::Node { 0: f0 } => { let _: *const &'a str = f0; } _ => {} } }
fn i4656<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::marker::Send>() {} has::<fencepost_faults::Who<'a>>() }
fn i4657<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::marker::Sync>() {} has::<fencepost_faults::Who<'a>>() }
fn i4658<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::marker::Unpin>() {} has::<fencepost_faults::Who<'a>>() }
fn i4659<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::clone::Clone>() {} has::<fencepost_faults::Who<'a>>() }
fn i4660<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::marker::Copy>() {} has::<fencepost_faults::Who<'a>>() }
fn i4661<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::fmt::Debug>() {} has::<fencepost_faults::Who<'a>>() }
fn i4662<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::cmp::PartialEq>() {} has::<fencepost_faults::Who<'a>>() }
fn i4663<'a>(_: &fencepost_faults::Who<'a>) { fn has<'a, X: std::cmp::Eq>() {} has::<fencepost_faults::Who<'a>>() }
fn i4664(a0: fencepost_faults::Who<'_>) -> fencepost_faults::Fault { <fencepost_faults::Fault>::pause(a0) }
fn i4665(a0: fencepost_faults::Who<'_>) -> fencepost_faults::Fault { <fencepost_faults::Fault>::restart(a0) }
fn i4666(a0: fencepost_faults::Who<'_>) -> fencepost_faults::Fault { <fencepost_faults::Fault>::power_loss(a0) }
fn i4667() -> fencepost_faults::Fault { <fencepost_faults::Fault>::failover() }
fn i4668(a0: fencepost_faults::Who<'_>, a1: std::time::Duration) -> fencepost_faults::Fault { <fencepost_faults::Fault>::clock_step(a0, a1) }
fn i4669<'a>(a0: impl std::iter::IntoIterator<Item = fencepost_faults::Who<'a>>) -> fencepost_faults::Fault { <fencepost_faults::Fault>::partition(a0) }
fn i4670<'a>(a0: impl std::iter::IntoIterator<Item = fencepost_faults::Who<'a>>, a1: impl std::iter::IntoIterator<Item = fencepost_faults::Who<'a>>) -> fencepost_faults::Fault { <fencepost_faults::Fault>::partition_between(a0, a1) }
fn i4671(a0: fencepost_faults::Fault, a1: fencepost_faults::When) -> fencepost_faults::Fault { <fencepost_faults::Fault>::at(a0, a1) }
fn i4672(a0: fencepost_faults::Fault, a1: std::time::Duration) -> fencepost_faults::Fault { <fencepost_faults::Fault>::after(a0, a1) }
fn i4673(a0: fencepost_faults::Fault, a1: std::time::Duration) -> fencepost_faults::Fault { <fencepost_faults::Fault>::lasting(a0, a1) }
use fencepost::prelude::Duration as _;
fn i4675<'s, This: fencepost::claim::Claims>(a0: &'s This, a1: &fencepost::scenario::Outcome) -> std::string::String where This: std::borrow::Borrow<fencepost::scenario::Scenario> { This::story(a0, a1) }
use fencepost::prelude::Fault as _;
use fencepost::prelude::When as _;
use fencepost::prelude::Who as _;
#[cfg(feature = "redis")] fn i4679<'s>(a0: &'s fencepost::own::Node, a1: std::time::Duration) -> fencepost::own::redis::ConnectionManager { <fencepost::own::Node>::redis_sentinel(a0, a1) }
fn i4680(a0: fencepost::scenario::Scenario, a1: impl std::iter::IntoIterator<Item = fencepost_faults::Fault>) -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::with_faults(a0, a1) }
fn i4681(a0: fencepost::scenario::Scenario, a1: std::time::Duration) -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::with_lease(a0, a1) }
use fencepost::faults::When as _;
use fencepost::faults::Who as _;
fn i4684(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::UnknownEvent { fault: f0, event: f1, known: f2 } => { let _: *const std::string::String = f0; let _: *const std::string::String = f1; let _: *const std::string::String = f2; } _ => {} } }
fn i4685<'s>(a0: &'s fencepost::scenario::Outcome) -> u64 { <fencepost::scenario::Outcome>::oversold(a0) }
fn i4686<'s>(a0: &'s fencepost::scenario::Outcome) -> std::vec::Vec<(std::string::String,std::ops::Range<std::time::Duration>,)> { <fencepost::scenario::Outcome>::holders(a0) }
fn i4687(it: &fencepost_models::shop::TokenFrom) { match it { fencepost_models::shop::TokenFrom::Version {  } => { } _ => {} } }
fn i4688(it: &fencepost_models::locks::curator::LeaderLatchSettings) { match it { fencepost_models::locks::curator::LeaderLatchSettings { path: f0, session_timeout: f1, connection_timeout: f2, retry_base: f3, max_retries: f4, on_suspended: f5, version: f6, token: f7, .. } => { let _: *const fencepost_models::note::Name = f0; let _: *const std::time::Duration = f1; let _: *const std::time::Duration = f2; let _: *const std::time::Duration = f3; let _: *const u32 = f4; let _: *const fencepost_models::locks::curator::Reaction = f5; let _: *const fencepost_models::locks::curator::LatchVersion = f6; let _: *const fencepost_models::locks::zookeeper::Token = f7; } } }
fn i4689(it: &fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings) { match it { fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings { lock: f0, renewal: f1, renew_every: f2, on_lost: f3, release: f4, keeps_value: f5, renewal_ends_at_error: f6, .. } => { let _: *const fencepost_models::locks::redis::RedisLockSettings = f0; let _: *const fencepost_models::locks::redis::Renewal = f1; let _: *const std::option::Option<std::time::Duration> = f2; let _: *const fencepost_models::locks::redis::set_nx_renewed::OnLost = f3; let _: *const fencepost_models::locks::redis::Release = f4; let _: *const bool = f5; let _: *const bool = f6; } } }
fn i4690(it: &fencepost_faults::When) { match it { fencepost_faults::When::BeforeReplication {  } => { } _ => {} } }
fn i4691(it: &fencepost_faults::When) { match it { fencepost_faults::When::KeySet {  } => { } _ => {} } }
fn i4692(a0: fencepost::scenario::Scenario, a1: std::time::Duration) -> fencepost::scenario::Scenario { <fencepost::scenario::Scenario>::with_work(a0, a1) }
use fencepost::report::explain as _;
fn i4694(a0: &fencepost::scenario::Scenario, a1: &fencepost::scenario::Outcome) -> std::string::String { fencepost::report::explain(a0, a1) }
fn i4695(it: &fencepost::scenario::Failure) { match it { fencepost::scenario::Failure::NoReplicas { fault: f0 } => { let _: *const std::string::String = f0; } _ => {} } }
use fencepost::prelude::report::explain as _;
