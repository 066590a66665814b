#include "catalog/routine.h"

#include "catalog/internal_aggregates.h"
#include "catalog/languages.h"
#include "catalog/native_code.h"
#include "common/memory_samples.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Signature signature_of(const FunctionDescriptor& function) {
    Signature signature;
    signature.name = function.name;
    signature.result = function.result;
    signature.returns_set = function.returns_set;
    for (const FunctionParameter& parameter : function.parameters) {
        // CALL has an argument for each parameter of a procedure.
        if (!parameter.is_input() && function.kind != 'p') continue;
        signature.arguments.push_back(parameter.type);
        signature.defaults += parameter.default_value != nullptr;
        if (parameter.mode == 'v') {
            const TypeInfo* type = find_type(parameter.type);
            signature.variadic_element =
                !type || type->element == kInvalidOid ? parameter.type : type->element;
            if (parameter.type == type_oid::kAnyArray)
                signature.variadic_element = type_oid::kAnyElement;
            if (parameter.type == type_oid::kAnyCompatibleArray)
                signature.variadic_element = type_oid::kAnyCompatible;
        }
    }
    return signature;
}

Status call_loaded_body(const Routine& routine, EvalContext& context,
                        std::span<const Vector> arguments, std::size_t count, Vector& out) {
    return TRY(routine.loaded_body())->evaluate(context, arguments, count, out);
}

}  // namespace

Routine::Routine(FunctionDescriptor made)
    : shared_descriptor_(std::make_shared<const FunctionDescriptor>(std::move(made))) {
    describe();
}

Routine::Routine(const Routine& original, const Collation& of_arguments)
    : shared_descriptor_(original.shared_descriptor_), collation(&of_arguments) {
    describe();
}

void Routine::describe() {
    outputs_ = descriptor.outputs();
    for (std::size_t i = 0; i < outputs_.size(); ++i)
        if (outputs_[i].name.empty()) outputs_[i].name = "column" + std::to_string(i + 1);
    spec.oid = descriptor.oid;
    spec.volatility = static_cast<Volatility>(descriptor.volatility);
    spec.nulls = descriptor.strict ? Nulls::kReturnNull : Nulls::kCalled;
    scalar = {&spec, signature_of(descriptor), this};
    if (language_of(descriptor).kind == Language::Kind::kSelfContained)
        scalar.call_body = call_loaded_body;
    for (const FunctionParameter& output : outputs_) columns.emplace_back(output.name, output.type);
    if (columns.size() == 1 && descriptor.kind != 'p') columns.clear();
    set_spec.oid = descriptor.oid;
    set_spec.columns = columns;
    set_spec.volatility = spec.volatility;
    set_spec.nulls = spec.nulls;
    set = {&set_spec, scalar.signature, this};
    if (const AggregateFunction* built_in =
            descriptor.aggregate ? equivalent_aggregate(descriptor.aggregate->plain) : nullptr) {
        aggregate_spec = *built_in->spec;
        // Workers and other nodes cannot look up a user-defined aggregate.
        aggregate_spec.combine = nullptr;
        aggregate_spec.encode = nullptr;
    }
    aggregate_spec.oid = descriptor.oid;
    aggregate = {&aggregate_spec, scalar.signature};
    if (descriptor.language == kNativeLanguage) native = find_native_function(descriptor.body);
    if (!native) return;
    spec.kernel = native->kernel;
    set_spec.open = native->open;
    if (!native->aggregate) return;
    aggregate_spec = *native->aggregate;
    aggregate_spec.oid = descriptor.oid;
    aggregate_spec.signature = native->declaration;
}

const Routine& Routine::with_collation(const Collation& of_arguments) const {
    const std::lock_guard lock(mutex_);
    std::shared_ptr<Routine>& copy = collated_[&of_arguments];
    if (!copy) copy = std::make_shared<Routine>(*this, of_arguments);
    return *copy;
}

bool Routine::is_parallel_safe() const {
    return is_self_contained() || (native && native->is_parallel_safe());
}

Result<const RoutineBody*> Routine::loaded_body() const {
    {
        const std::lock_guard lock(mutex_);
        if (loaded_body_) return loaded_body_.get();
    }
    // Loading can be paused or cancelled, so it holds no lock.
    CacheFill fill;
    std::shared_ptr<const RoutineBody> loaded = TRY(language_of(descriptor).load(descriptor));
    fill.give_to_node();
    const std::lock_guard lock(mutex_);
    if (!loaded_body_) loaded_body_ = std::move(loaded);
    return loaded_body_.get();
}

bool is_session_routine(const ScalarFunction& function) {
    const Routine* routine = function.routine;
    return routine && !routine->is_self_contained() &&
           !(routine->native && routine->native->is_pure());
}

}  // namespace aerolith
