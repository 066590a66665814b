#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

/// The syntax tree of a PL/pgSQL function. SQL in it is text, for the SQL parser.
namespace aerolith::plpgsql {

/// SQL as it stands in the function's body.
struct Sql {
    std::string text;
    int line = 0;       // in the body, from 1
    int position = -1;  // byte offset in the body

    bool empty() const { return text.empty(); }
};

/// A name of one or more parts, with subscripts behind: a.b[1]
struct Target {
    std::vector<std::string> name;
    std::vector<Sql> subscripts;
    Sql part;  // all that stands behind the name: [1], [2:3], [1].field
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
    Sql type;  // x integer, x t.a%TYPE, x t%ROWTYPE
    std::string collation;
    bool is_constant = false;
    bool not_null = false;
    Sql value;
    std::vector<std::string> alias_of;  // x ALIAS FOR $1
    // Of a bound cursor:
    bool is_cursor = false;
    std::optional<bool> scroll;
    std::vector<CursorArgument> arguments;
    Sql query;
};

struct Handler {
    std::vector<std::string> conditions;  // names, or SQLSTATEs; others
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
        Sql values;  // one or more with commas between, or a condition
        Body body;
    };
    Sql operand;  // empty: a searched case
    std::vector<Branch> branches;
    std::optional<Body> otherwise;
};
struct Loop {  // LOOP, or with a condition WHILE
    Sql condition;
    Body body;
};
struct ForRange {
    std::string variable;
    bool reverse = false;
    Sql from, to, step;
    Body body;
};
/// The query of EXECUTE, or one that stands there.
struct Query {
    Sql text;
    bool is_dynamic = false;
    std::vector<Sql> arguments;  // USING
};
struct ForQuery {
    std::vector<Target> targets;
    Query query;
    Target cursor;  // instead of a query: FOR r IN c (arguments)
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
    std::string condition;  // a name or an SQLSTATE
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
/// Any other statement of SQL, or EXECUTE.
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
    std::optional<Query> query;  // none: a bound cursor
    std::vector<Sql> arguments;
};
struct Fetch {
    std::string direction;  // as SQL has it, without FROM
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
    std::string variable_conflict = "error";
};

}  // namespace aerolith::plpgsql
