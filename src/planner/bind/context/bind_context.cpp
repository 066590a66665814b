#include "planner/bind/context/bind_context.h"

namespace aerolith {

BindContext::BindContext(BindEnvironment& environment, ParameterTypes& parameters)
    : environment(environment),
      parameters(parameters),
      uses(environment),
      coercer(environment.eval, parameters,
              {environment.catalog, environment.search_path,
               [this](const ScalarFunction& function) {
                   return function.routine ? uses.use_routine(*function.routine)
                                           : uses.use_function(function.spec->oid);
               }}),
      names(environment, uses),
      row_types(environment.catalog),
      recorder(uses),
      ctes(*this),
      policies(*this) {}

Scope& BindContext::new_scope(const Scope* parent) {
    return *scopes_.emplace_back(std::make_unique<Scope>(parent));
}

}  // namespace aerolith
