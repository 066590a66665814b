#pragma once

#include "runtime/admission.h"

namespace aerolith {

class Backend;
namespace ast {
struct Statement;
}

/// Subjects a statement that a client has sent to admission control, for the lifetime of this object. Statements of
/// transaction control never queue.
class ClientStatement final : StatementAdmission::Applicant {
  public:
    /// `statement` is null for a FunctionCall message.
    ClientStatement(Backend& backend, const ast::Statement* statement);

    /// Waits until the statement may begin; see StatementAdmission::admit().
    Status admit() { return admission_.admit(); }

  private:
    bool is_exempt() const override;
    bool is_of_administrator() const override;
    bool may_hold_locks() const override;

    Backend& backend_;
    const ast::Statement* const statement_;
    StatementAdmission admission_;
};

}  // namespace aerolith
