#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

// The syntax tree of a PL/pgSQL function. Embedded SQL is kept as text and is parsed later by the SQL parser.
namespace aerolith::plpgsql {

/// A fragment of SQL text from the function body, with its position.
struct Sql {
    std::string text;
    int line = 0;       // 1-based line number in the body
    int position = -1;  // byte offset in the body

    bool empty() const { return text.empty(); }
};

/// A reference to a variable: a possibly qualified name with optional subscripts, such as a.b[1].
struct Target {
    std::vector<std::string> name;
    std::vector<Sql> subscripts;  ///< set only for a plain array element (no slice or field)
    Sql part;  // all text after the variable's name, such as [1], [2:3] or [1].field
    int line = 0;
    int position = -1;
};

struct Statement;
using Body = std::vector<Statement>;

struct CursorArgument {
    std::string name;
    Sql type;
};
struct Declaration {
    std::string name;
    int line = 0;
    int position = -1;
    Sql type;  // the declared type, such as integer, t.a%TYPE or t%ROWTYPE
    std::vector<std::string> collation;  // the parts of the name after COLLATE
    bool is_constant = false;
    bool not_null = false;
    Sql value;
    std::vector<std::string> alias_of;  // the name after ALIAS FOR, such as $1
    // Fields of a bound cursor:
    bool is_cursor = false;
    std::optional<bool> scroll;
    std::vector<CursorArgument> arguments;
    Sql query;
};

struct Handler {
    std::vector<std::string> conditions;  // condition names, SQLSTATE codes or "others"
    Body body;
};
struct Block {
    std::vector<Declaration> declarations;
    Body body;
    std::vector<Handler> handlers;
};
struct If {
    struct Branch {
        Sql condition;
        Body body;
    };
    std::vector<Branch> branches;
    Body otherwise;
};
struct Case {
    struct Branch {
        Sql values;  // a comma-separated list of values, or a condition
        Body body;
    };
    Sql operand;  // empty for a searched CASE
    std::vector<Branch> branches;
    std::optional<Body> otherwise;
};
struct Loop {  // WHILE, or a plain LOOP if `condition` is empty
    Sql condition;
    Body body;
};
struct ForRange {
    std::string variable;
    bool reverse = false;
    Sql from, to, step;
    Body body;
};
/// A static query, or the query string and arguments of a dynamic EXECUTE.
struct Query {
    Sql text;
    bool is_dynamic = false;
    std::vector<Sql> arguments;  // the expressions of EXECUTE ... USING
};
struct ForQuery {
    std::vector<Target> targets;
    Query query;
    Target cursor;  // set instead of `query` in FOR r IN c (arguments)
    std::vector<Sql> arguments;
    Body body;
};
struct ForEach {
    std::vector<Target> targets;
    int slice = 0;
    Sql array;
    Body body;
};
struct Exit {
    bool continues = false;
    std::string label;
    Sql condition;
};
struct Return {
    enum class Kind { kValue, kNext, kQuery } kind = Kind::kValue;
    Sql value;
    Query query;
};
struct Raise {
    std::string level = "exception";
    std::string condition;  // a condition name or an SQLSTATE code
    std::optional<std::string> format;
    std::vector<Sql> arguments;
    struct Option {
        std::string name;
        Sql value;
    };
    std::vector<Option> options;
};
struct Assert {
    Sql condition, message;
};
struct Assign {
    Target target;
    Sql value;
};
struct Perform {
    Sql query;
};
/// An embedded SQL statement or a dynamic EXECUTE.
struct Execute {
    Query query;
    std::vector<Target> into;
    bool strict = false;
};
struct GetDiagnostics {
    bool stacked = false;
    struct Item {
        Target target;
        std::string name;
    };
    std::vector<Item> items;
};
struct Open {
    Target cursor;
    std::optional<bool> scroll;
    std::optional<Query> query;  // nullopt for a bound cursor
    std::vector<Sql> arguments;
};
struct Fetch {
    std::string direction;  // in the syntax of SQL FETCH, without FROM and the count
    Sql count;
    Target cursor;
    std::vector<Target> into;
    bool moves = false;
};
struct Close {
    Target cursor;
};
struct EndTransaction {
    bool commits = false;
    bool chain = false;
};
struct Nothing {};

struct Statement {
    int line = 0;
    std::string label;
    std::variant<Nothing, Block, If, Case, Loop, ForRange, ForQuery, ForEach, Exit, Return, Raise,
                 Assert, Assign, Perform, Execute, GetDiagnostics, Open, Fetch, Close,
                 EndTransaction>
        what;
};

struct Function {
    Statement block;
    /// The values of the directives; empty if the setting of the same name applies.
    std::string variable_conflict, print_strict_params;
};

}  // namespace aerolith::plpgsql
