#include "planner/bind/context/bind_context.h"

namespace aerolith {

BindContext::BindContext(BindEnvironment& environment, ParameterTypes& parameters)
    : environment(environment),
      parameters(parameters),
      uses(environment),
      symbols(environment.catalog),
      coercer(environment.eval, parameters,
              {environment.catalog, environment.search_path,
               [this](const ScalarFunction& function) {
                   return function.routine ? uses.use_routine(*function.routine)
                                           : uses.use_function(function.spec->oid);
               },
               &symbols, environment.new_table}),
      names(environment, uses, symbols),
      row_types(environment.catalog, uses),
      ctes(*this),
      policies(*this),
      masks(*this) {}

void BindContext::note_columns(const Expr& expr) {
    uses.note_columns(expr);
    symbols.note_columns(expr);
}

void BindContext::keep_written_form() {
    recorder.start();
    uses.describe_only();
    coercer.keep_form();
}

Scope& BindContext::new_scope(const Scope* parent) {
    return *scopes_.emplace_back(std::make_unique<Scope>(parent));
}

}  // namespace aerolith
