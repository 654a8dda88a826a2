//! Parses a human-readable signature in the form of ethers, such as `function f(uint256 a) view returns (bool)`, or of
//! Foundry's `cast`, such as `f(uint256)(bool)`.

use super::item::{Item, ItemKind};
use super::json_form::MUTABILITIES;
use super::types::{Param, TYPE_DEPTH_MAX, Type, checked_name, is_name_character, too_deep};
use crate::error::{AbiError, quoted};

pub(super) fn parse(text: &str) -> Result<Item, AbiError> {
    let mut parser = Parser { rest: text.trim().trim_end_matches(';').trim_end() };
    parser.item().map_err(|error| error.within(&format!("invalid signature {}", quoted(text))))
}

struct Parser<'a> {
    rest: &'a str,
}

impl<'a> Parser<'a> {
    fn take(&mut self, belongs: impl Fn(char) -> bool) -> &'a str {
        let (taken, rest) = self.rest.split_at(self.rest.find(|c| !belongs(c)).unwrap_or(self.rest.len()));
        self.rest = rest.trim_start();
        taken
    }

    fn word(&mut self) -> &'a str {
        self.take(is_name_character)
    }

    fn skip(&mut self, mark: char) -> bool {
        self.rest.strip_prefix(mark).map(|rest| self.rest = rest.trim_start()).is_some()
    }

    fn expected(&self, what: &str) -> AbiError {
        let place = if self.rest.is_empty() { "the end".to_owned() } else { quoted(self.rest) };
        AbiError::new(format!("expected {what} at {place}"))
    }

    fn item(&mut self) -> Result<Item, AbiError> {
        let first = self.word();
        let (kind, name) = match ItemKind::named(first) {
            Some(kind) if !kind.has_name() => (kind, ""),
            Some(kind) if !self.rest.starts_with('(') => (kind, self.word()),
            _ => (ItemKind::Function, first),
        };
        let mut item = Item::new(kind, name, self.params(0)?)?;
        while !self.rest.is_empty() {
            let before = self.rest;
            match self.word() {
                "" | "returns" if kind == ItemKind::Function && item.outputs.is_empty() => {
                    item.outputs = self.params(0)?
                }
                "anonymous" if kind == ItemKind::Event => item.anonymous = true,
                "external" | "public" | "virtual" | "override" => {}
                word if MUTABILITIES.contains(&word) => word.clone_into(&mut item.mutability),
                _ => return Err(Self { rest: before }.expected("a modifier or `returns`")),
            }
        }
        Ok(item)
    }

    fn params(&mut self, depth: usize) -> Result<Vec<Param>, AbiError> {
        if depth > TYPE_DEPTH_MAX {
            return Err(too_deep());
        }
        if !self.skip('(') {
            return Err(self.expected("`(`"));
        }
        let mut params = Vec::new();
        while !self.skip(')') {
            if !params.is_empty() && !self.skip(',') {
                return Err(self.expected("`,` or `)`"));
            }
            params.push(self.param(depth)?);
        }
        Ok(params)
    }

    fn param(&mut self, depth: usize) -> Result<Param, AbiError> {
        let base = match self.word() {
            "" if !self.rest.starts_with('(') => return Err(self.expected("a type")),
            "" | "tuple" => Type::tuple(self.params(depth + 1)?)?,
            name => Type::named(name)?,
        };
        // In `address payable[]`, skip the modifier and keep the bracket.
        if let Some(rest) = self.rest.strip_prefix("payable[") {
            self.rest = &self.rest[self.rest.len() - rest.len() - 1..];
        }
        let kind = base.with_suffixes(self.take(|c| c.is_ascii_digit() || c == '[' || c == ']'))?;
        let mut indexed = false;
        loop {
            match self.word() {
                "indexed" => indexed = true,
                "memory" | "calldata" | "payable" => {}
                name => return Ok(Param { name: checked_name(name)?, kind, indexed }),
            }
        }
    }
}
