//! Reads all pages of a list, and finds the block at a time.

use crate::client::Client;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::block::HeaderAt;
use quorate_rpc_types::history::BlockAt;
use quorate_rpc_types::lists::{
    AccountRow, BlockRow, DataRow, HolderRow, ListAccounts, ListAssets, ListBlocks, ListData, ListHolders,
    ListOrganisations, ListTransactions, Page,
};
use quorate_rpc_types::movements::TransactionRow;
use quorate_rpc_types::private::{CollectionRow, ListCollections};
use quorate_rpc_types::state::{AssetView, OrganisationView, ReadOptions};
use quorate_rpc_types::statement::{Line, StatementAnswer, StatementOf};
use quorate_rpc_types::{At, Call, RpcError, Time};
use quorate_types::Height;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The code of the API's error `pruned`.
const PRUNED: i32 = 1011;

/// A method whose results are divided into pages.
pub trait ListCall: Call {
    /// The type of the items.
    type Item;

    /// Returns the request's cursor.
    fn cursor(&mut self) -> &mut Option<String>;

    /// Converts a response into a page of items.
    fn page(answer: Self::Answer) -> Page<Self::Item>;
}

macro_rules! list_calls {
    ($($call:ty => $item:ty),*) => {$(
        impl ListCall for $call {
            type Item = $item;

            fn cursor(&mut self) -> &mut Option<String> {
                &mut self.cursor
            }

            fn page(answer: Self::Answer) -> Page<$item> {
                answer
            }
        }
    )*};
}

list_calls!(
    ListAccounts => AccountRow,
    ListAssets => AssetView,
    ListBlocks => BlockRow,
    ListCollections => CollectionRow,
    ListData => DataRow,
    ListHolders => HolderRow,
    ListOrganisations => OrganisationView,
    ListTransactions => TransactionRow
);

impl ListCall for StatementOf {
    type Item = Line;

    fn cursor(&mut self) -> &mut Option<String> {
        &mut self.cursor
    }

    fn page(answer: StatementAnswer) -> Page<Line> {
        Page::new(answer.statement.movements, answer.next, answer.statement.closing.height)
    }
}

/// The items of a list, which are fetched one page at a time. [`Client::list`] creates it.
#[derive(Debug)]
pub struct Items<C: ListCall> {
    client: Client,
    call: C,
    page: std::vec::IntoIter<C::Item>,
    has_more: bool,
    first_block: Option<Height>,
    /// The height of the previous page.
    height: Height,
}

impl<C: ListCall> Items<C> {
    /// Returns the next item, or `None` at the end of the list. After an error, another call repeats the request.
    ///
    /// # Errors
    /// Fails if no node returns the next page. If pruned blocks are missing from the list, it fails after the last
    /// item with the reason `pruned`. Set `from` to a time that the node still has to avoid that.
    pub async fn next(&mut self) -> Result<Option<C::Item>, Error> {
        loop {
            if let Some(item) = self.page.next() {
                return Ok(Some(item));
            }
            if !self.has_more {
                return self.first_block.map_or(Ok(None), |first| Err(incomplete(first)));
            }
            let params = json!(self.call);
            let page = C::page(self.client.ask_page(C::METHOD, &params, self.height).await?);
            self.has_more = advance(self.call.cursor(), page.next)?;
            self.height = page.height;
            self.first_block = self.first_block.max(page.first_block);
            self.page = page.items.into_iter();
        }
    }
}

/// Moves a cursor to the next page, and returns whether there is one.
pub(crate) fn advance(cursor: &mut Option<String>, next: Option<String>) -> Result<bool, Error> {
    if next.is_some() && next == *cursor {
        return Err(Error::new(ErrorKind::Unavailable, "the node returned the same cursor again"));
    }
    *cursor = next;
    Ok(cursor.is_some())
}

fn incomplete(first: Height) -> Error {
    let message = format!(
        "the list is incomplete, because the node has no blocks before height {first}. Set `from`, or use an \
         archive node"
    );
    RpcError { code: PRUNED, message, data: json!({ "reason": "pruned", "first": first }) }.into()
}

impl Client {
    /// Returns the items of all pages of a list, or the movements of an account statement. They are not
    /// verified.
    #[must_use]
    pub fn list<C: ListCall>(&self, call: C) -> Items<C> {
        Items {
            client: self.clone(),
            call,
            page: Vec::new().into_iter(),
            has_more: true,
            first_block: None,
            height: Height::ZERO,
        }
    }

    /// Requests a page of a list, as [`Self::ask_json`] does, from a node that has reached `min_height`. Pass the
    /// `height` of the previous page, because a node that is behind it would skip items or end the list early.
    ///
    /// # Errors
    /// Fails like [`Self::ask`], or with [`ErrorKind::Unavailable`] if the nodes that respond stay behind.
    pub async fn ask_page<T: DeserializeOwned>(
        &self,
        method: &str,
        params: &Value,
        min_height: Height,
    ) -> Result<T, Error> {
        self.on_any_node(|node| self.list_page_at_node(node, method, params, min_height)).await
    }

    async fn list_page_at_node<T: DeserializeOwned>(
        &self,
        node: usize,
        method: &str,
        params: &Value,
        min_height: Height,
    ) -> Result<T, Error> {
        let page: Value = self.call_node(node, method, params).await?;
        let stale = Deserialize::deserialize(&page["stale"]).ok().filter(|_| !self.0.settings.allow_stale);
        ReadOptions::default().check_current(stale)?;
        // A statement has no `height`. Its cursor names the closing block, which the node checks itself.
        if let Some(height) = page["height"].as_u64().filter(|height| *height < min_height.0) {
            let cause = format!(
                "it is at height {height}, but the previous page of the list is from height {min_height}"
            );
            return Err(self.unavailable(node, cause));
        }
        serde_json::from_value(page).map_err(|error| self.unavailable(node, error))
    }

    /// Returns the height of the last block at or before a time. A year, month or day stands for its end in UTC.
    ///
    /// A client with a genesis document verifies the times of that block and the next one. If the node reports no next
    /// block, nothing proves that there is none.
    ///
    /// # Errors
    /// Fails if the time is before genesis or in pruned history, or if the block is not the last one before it.
    pub async fn height_at(&self, time: Time) -> Result<Height, Error> {
        let mut call = BlockAt::default();
        call.time = time;
        let found = self.ask(&call).await?;
        for (height, is_later) in found.boundary().filter(|_| self.is_verifying()) {
            let header = self.block(HeaderAt { height: At::Height(height), prove: true }).await?;
            if (header.timestamp_ms > time.last()) != is_later {
                return Err(Error::unverified(
                    "its block is not the last one at or before the requested time",
                ));
            }
        }
        Ok(found.height)
    }
}
