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

/// Resolves the variable and parameter names in SQL inside a function. Their values are passed as parameters of the
/// statement. The function's language handler implements this interface.
class Variables {
  public:
    /// The statement parameter that holds a scalar variable or one field of a record.
    struct Place {
        std::string name;  // the field's name, if the variable is a record
        std::uint32_t parameter = 0;
        Type type;
        const Collation* collation = nullptr;  // null for the default collation
    };
    struct Variable {
        std::string name;
        bool is_record = false;
        std::vector<Place> places;  // one per field of a record; otherwise exactly one
        /// For a record: a parameter that is NULL when the record itself is absent, like OLD in an INSERT trigger.
        std::optional<Place> existence = {};
        Oid row_type = type_oid::kRecord;
    };
    virtual ~Variables() = default;

    /// Looks up the possibly qualified `name`. Returns nullopt if it is not a variable.
    virtual Result<std::optional<Variable>> find(std::span<const std::string_view> name) = 0;

    /// Returns the types of $1, $2, ...
    virtual std::vector<Oid> parameter_types() const { return {}; }
    /// Returns the collation that the parameters inherit from the call, or null for the default collation.
    virtual const Collation* call_collation() const { return nullptr; }

    /// How to resolve a name that matches both a variable and a column.
    enum class Conflict : std::uint8_t { kRefuse, kVariable, kColumn };
    virtual Conflict conflict() const { return Conflict::kRefuse; }
    /// A trigger's transition table, which the function can read by name.
    struct Rows {
        std::uint32_t number = 0;  // the key of the table's rows in StatementState::ctes
        std::vector<Place> columns;
    };
    virtual std::optional<Rows> find_rows(std::string_view) { return {}; }
};

/// The variables of dynamic SQL, which has none.
struct NoVariables final : Variables {
    Result<std::optional<Variable>> find(std::span<const std::string_view>) override {
        return std::optional<Variable>();
    }
};

}  // namespace aerolith
