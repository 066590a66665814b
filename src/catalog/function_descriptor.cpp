#include "catalog/function_descriptor.h"

namespace aerolith {

AggregateDefinition& FunctionDescriptor::make_aggregate() {
    kind = 'a';
    language = "internal";
    body = "aggregate_dummy";
    volatility = 'i';
    cost = 1;
    return aggregate.emplace();
}

std::vector<Oid> FunctionDescriptor::input_types() const {
    std::vector<Oid> types;
    for (const FunctionParameter& parameter : parameters)
        if (parameter.is_input()) types.push_back(parameter.type);
    return types;
}

std::vector<FunctionParameter> FunctionDescriptor::outputs() const {
    std::vector<FunctionParameter> columns;
    for (const FunctionParameter& parameter : parameters)
        if (parameter.is_output()) columns.push_back(parameter);
    return columns;
}

std::vector<Oid> FunctionDescriptor::needs() const {
    if (!aggregate) {
        std::vector<Oid> objects = transforms;
        for (Oid object : {user_language, support})
            if (object != kInvalidOid) objects.push_back(object);
        return objects;
    }
    std::vector<Oid> objects{aggregate->combine, aggregate->sort_operator};
    for (const AggregateMethod* method : {&aggregate->plain, &aggregate->moving})
        objects.insert(objects.end(),
                       {method->state, method->transition, method->inverse, method->final});
    return objects;
}

std::vector<StoredTree> FunctionDescriptor::trees() const {
    std::vector<StoredTree> all = statements;
    for (const FunctionParameter& parameter : parameters)
        if (parameter.default_value) all.push_back(parameter.default_value);
    return all;
}

}  // namespace aerolith
