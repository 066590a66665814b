#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// What a Binder refers to. It is a base class of UtilityBinder so that it is constructed before the Binder.
struct UtilityBinderInputs {
    BindEnvironment environment;
    ParameterTypes parameters{{}, false};
};

/// Binds the names and expressions of a utility statement, which cannot have parameters. Owns its environment.
class UtilityBinder : public UtilityBinderInputs, public Binder {
  public:
    explicit UtilityBinder(BindEnvironment given)
        : UtilityBinderInputs{std::move(given)}, Binder(environment, parameters) {}
};

}  // namespace aerolith
