#pragma once

#include "runtime/admission.h"

namespace aerolith {

class Backend;
namespace ast {
struct Statement;
}

/// Subjects a statement that a client has sent to admission control, for the lifetime of this object. Statements of
/// transaction control queue only if they run deferred triggers or materialize held cursors.
class ClientStatement final : StatementAdmission::Applicant {
  public:
    /// `statement` is null for a FunctionCall message and for an implicit commit.
    ClientStatement(Backend& backend, const ast::Statement* statement);

    /// Waits until the statement may begin; see StatementAdmission::admit(). A COMMIT that fails here rolls back.
    Status admit();
    /// Commits the implicit transaction, whose statements have left admission control. Queues like COMMIT.
    static Status commit_implicit(Backend& backend);

  private:
    bool is_exempt() const override { return is_control_ && !is_working_commit_; }
    bool is_of_administrator() const override;
    bool may_hold_locks() const override;

    Backend& backend_;
    const bool is_control_, is_working_commit_;
    StatementAdmission admission_;
};

}  // namespace aerolith
