#pragma once

#include "api/graphql/mapping/catalog_schema.h"
#include "api/graphql/sql/pagination.h"

namespace aerolith::api::graphql {

/// Locates the parts of a connection. The first value of its tuple is the array of rows.
struct ConnectionLayout {
    Page page;
    std::size_t count_slot = 0;
    /// Of a boolean: whether there are rows behind the cursor that the page starts from. 0 if it is not computed.
    std::size_t behind_slot = 0;
    std::size_t key_slot = 0;  ///< Of the first sort key in the tuple of a row.
};

/// The statements of one field of a mutation. The selection needs its own statement to see the effects of the write.
struct MutationStep {
    Sql write;  ///< Returns columns as text. Empty if `read` has the side effects.
    /// Returns the field's tuple. It receives the rows of `write` in the variable kWrittenRows, as a JSON array of
    /// arrays. Empty if no rows are selected.
    Sql read;
    std::uint64_t cost_per_row = 1;
};
inline constexpr std::string_view kWrittenRows = "written rows";

/// A compiled operation. Its SQL returns one JSON value, in which each object is a tuple: an array without field names.
/// Aliases therefore never reach the SQL. Immutable, and shared by requests.
struct Plan {
    std::shared_ptr<const CatalogSchema> schema;
    OperationKind kind = OperationKind::kQuery;
    std::vector<SelectedField> fields;
    std::vector<std::size_t>
        slots;  ///< By field ID: the position of its value in the enclosing tuple.
    std::map<std::size_t, ConnectionLayout> connections;  ///< By field ID.

    Sql query;                        ///< Empty if the query reads no data.
    std::vector<MutationStep> steps;  ///< One for each of `fields`.
    Sql watched_row, watched_condition;

    /// Records how the plan depends on a variable.
    struct VariableUse {
        std::optional<std::string>
            inlined;  ///< The value that was compiled in; empty text for a missing variable.
        std::size_t parameters = 0;  ///< The number of uses that accept any value except null.
    };
    std::map<std::string, VariableUse> variable_uses;
    std::size_t bytes = 0;  ///< An estimate of the memory in use.

    /// Returns whether the plan is also valid for `variables`.
    bool accepts(const Variables& variables) const;
};
using PlanPtr = std::shared_ptr<const Plan>;

/// Compiles an operation of a validated document. Fails with 22023 for invalid arguments, and 54001 above a limit.
Result<PlanPtr> compile_operation(std::shared_ptr<const CatalogSchema> schema,
                                  const Document& document, const Operation& operation,
                                  const Variables& variables);

}  // namespace aerolith::api::graphql
