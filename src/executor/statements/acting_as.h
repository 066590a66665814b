#pragma once

#include "common/scoped_value.h"
#include "executor/statements/statement_context.h"

namespace aerolith {

/// CURRENT_USER is another role while it lives, and SET ROLE is refused. What the owner of a table has
/// written is evaluated as the owner: else it would have the rights of whoever maintains the table.
class ActingAs {
  public:
    ActingAs(Oid role, StatementContext& context)
        : context_(context),
          before_(context.current_role()),
          pinned_(context.role_pinned_by(), "security-restricted operation") {
        if (role != before_) context_.become(role);
    }
    ~ActingAs() {
        if (context_.current_role() != before_) context_.become(before_);
    }
    ActingAs(const ActingAs&) = delete;

  private:
    StatementContext& context_;
    const Oid before_;
    const ScopedValue<std::string_view> pinned_;
};

}  // namespace aerolith
