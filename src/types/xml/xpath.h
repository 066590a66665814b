#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/array/array.h"

namespace aerolith {

/// A parsed XML document on which XPath 1.0 expressions are evaluated. Cancelling the running statement ends an
/// evaluation at its next step. An evaluation that fails returns XX000, as in PostgreSQL. Not thread-safe.
class XPathDocument {
  public:
    /// The number of an expression that compile() has returned.
    using Path = std::size_t;

    XPathDocument();
    ~XPathDocument();

    /// Parses the document; call it once, before any other method. Appends the parser's warnings to `warnings`. Fails
    /// with 2200M unless `text` is a well-formed document whose namespace prefixes are all declared.
    Status parse(std::string_view text, std::string& warnings);
    /// Makes `prefix` denote the namespace `uri` in expressions.
    Status add_namespace(std::string_view prefix, std::string_view uri);
    /// Compiles an expression. Fails with `state` if it is invalid.
    Result<Path> compile(std::string_view expression, SqlState state);

    /// Adds each selected node, or the scalar result, to `items` as an xml value.
    Status select(Path path, ArrayBuilder& items);
    /// Returns false only if the result is an empty node set.
    Result<bool> exists(Path path);

    /// Selects the nodes that become the rows of XMLTABLE, and returns their number.
    Result<std::size_t> select_rows(Path path);
    /// Returns the input text of the value of `path` in row `row`, for a column of type `type`, or nullopt if no node
    /// matches. Fails with 21000 if several nodes match and the type is not xml.
    Result<std::optional<std::string>> column_text(Path path, std::size_t row, Oid type);

  private:
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace aerolith
