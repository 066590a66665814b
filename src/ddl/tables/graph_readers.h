#pragma once

#include <functional>
#include <string>
#include <vector>

#include "ddl/statement_context.h"

namespace aerolith {

/// Keeps the replacement of a property graph from breaking the views, policies, rules and function bodies that query it.
/// They depend on its labels and properties, which the columns of the graph's view do not represent.
class GraphReaders {
  public:
    /// If the relation of this name is a property graph, locks it exclusively and notes what its readers mean now.
    /// Reloads the catalog. Fails with 42501 unless the current role owns the graph.
    Status lock(Oid schema, std::string_view name, StatementContext& context);
    /// Fails with 2BP01 if a reader no longer binds, has other result types, or expands `variable.*` differently.
    Status check_unchanged(StatementContext& context) const;

  private:
    struct Reader {
        std::string name;
        std::function<Result<std::string>(StatementContext&)> describe;
        std::string description = {};
    };

    std::string graph_;
    std::vector<Reader> readers_;
};

}  // namespace aerolith
