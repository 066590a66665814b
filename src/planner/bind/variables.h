#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/type.h"

namespace aerolith {

struct Collation;

/// What names stand for in SQL inside a function: its variables and parameters. Their values are
/// parameters of the statement. Implemented by who runs the function.
class Variables {
  public:
    struct Place {
        std::string name;  // of a record's field
        std::uint32_t parameter = 0;
        Type type;
        const Collation* collation = nullptr;  // null is the default
    };
    struct Variable {
        std::string name;
        bool is_record = false;
        std::vector<Place> places;  // a record's fields, else one
        /// Of a record: what is NULL when there is none, as of OLD in an INSERT.
        std::optional<Place> existence = {};
        Oid row_type = type_oid::kRecord;
    };
    virtual ~Variables() = default;

    /// `name` as written, all parts of it; nothing: no variable is called so.
    virtual Result<std::optional<Variable>> find(std::span<const std::string_view> name) = 0;

    /// Of $1, $2, ...
    virtual std::vector<Oid> parameter_types() const { return {}; }

    /// Of a name that is a column's, too.
    enum class Conflict : std::uint8_t { kRefuse, kVariable, kColumn };
    virtual Conflict conflict() const { return Conflict::kRefuse; }
    /// Rows that the function can read under a name, of the parameters: a transition table.
    struct Rows {
        std::uint32_t number = 0;  // see ExecContext::ctes
        std::vector<Place> columns;
    };
    virtual std::optional<Rows> find_rows(std::string_view) { return {}; }
};

}  // namespace aerolith
