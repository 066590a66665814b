#include "planner/bind/context/bind_context.h"

namespace aerolith {

BindContext::BindContext(BindEnvironment& environment, ParameterTypes& parameters)
    : environment(environment),
      parameters(parameters),
      uses(environment),
      coercer(environment.eval, parameters,
              {environment.catalog, environment.search_path,
               [this](const Routine& routine) { return uses.use_routine(routine); }}),
      names(environment),
      row_types(environment.catalog),
      recorder(uses),
      ctes(*this),
      policies(*this, environment.ignores_policies) {}

Scope& BindContext::new_scope(const Scope* parent) {
    return *scopes_.emplace_back(std::make_unique<Scope>(parent));
}

}  // namespace aerolith
