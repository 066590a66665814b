#include "catalog/native_code.h"

#include <map>

#include "catalog/extension_points.h"
#include "common/name_list.h"
#include "functions/registry.h"
#include "types/array/element_delimiter.h"
#include "types/behaviours.h"

namespace aerolith {
namespace {

struct NativeTypeInfo final : DelimitedType {
    using DelimitedType::DelimitedType;
    const NativeType* native = nullptr;
};

struct NativeEntry {
    const NativeFunction* function = nullptr;
    FunctionSpec spec;
    ScalarFunction scalar{};
    AggregateFunction aggregate{};
};

Oid representation_named(std::string_view name) {
    const Oid built_in = built_in_type_named(name);
    if (built_in != kInvalidOid) return built_in;
    return name.ends_with("[]") ? type_oid::kAnyArray : type_oid::kBytea;
}

const NativeEntry* find_native_entry(std::string_view declaration) {
    static const auto* const entries = [] {
        auto all = std::make_unique<std::map<std::string_view, NativeEntry>>();
        std::vector<const NativeFunction*> functions = extension_functions();
        const RangeConstructors& ranges = range_constructors();
        functions.insert(functions.end(),
                         {&ranges.of_bounds, &ranges.of_bounds_and_flags, &ranges.of_no_range,
                          &ranges.of_one_range, &ranges.of_ranges});
        for (const NativeFunction* function : functions) {
            NativeEntry& entry = (*all)[function->declaration];
            ASSERT(!entry.function);
            entry.function = function;
            entry.spec.kernel = function->kernel;
            if (function->traits & NativeFunction::kCalledOnNull) entry.spec.nulls = Nulls::kCalled;
            entry.scalar.spec = &entry.spec;
            const NativeDeclaration parsed(function->declaration);
            entry.scalar.signature.result = representation_named(parsed.result);
            for (const auto& parameter : parsed.parameters)
                if (!parameter.is_output)
                    entry.scalar.signature.arguments.push_back(
                        representation_named(parameter.type));
            entry.aggregate = {function->aggregate, entry.scalar.signature};
        }
        return all.release();
    }();
    const auto found = entries->find(declaration);
    return found == entries->end() ? nullptr : &found->second;
}

}  // namespace

NativeDeclaration::NativeDeclaration(std::string_view text) {
    const std::size_t open = text.find('('), arrow = text.rfind(") -> ");
    ASSERT(open != text.npos && arrow != text.npos);
    result = text.substr(arrow + 5);
    returns_set = result.starts_with("setof ");
    if (returns_set) result.remove_prefix(6);
    for (std::string_view item : split_names(text.substr(open + 1, arrow - open - 1))) {
        Parameter& parameter = parameters.emplace_back();
        parameter.is_output = item.starts_with("OUT ");
        if (parameter.is_output) item.remove_prefix(4);
        if (const std::size_t equals = item.find(" = "); equals != item.npos) {
            parameter.default_value = item.substr(equals + 3);
            item = item.substr(0, equals);
        }
        const std::size_t space = item.find(' ');
        if (space != item.npos) parameter.name = item.substr(0, space);
        parameter.type = item.substr(space + 1);
    }
}

Oid built_in_type_named(std::string_view name) {
    const TypeInfo* type = find_type_by_name(name.substr(0, name.find('[')));
    if (!type) return kInvalidOid;
    return name.ends_with("[]") ? type->array : type->oid;
}

const NativeFunction* find_native_function(std::string_view declaration) {
    const NativeEntry* entry = find_native_entry(declaration);
    return entry ? entry->function : nullptr;
}

const ScalarFunction* find_pure_native_function(std::string_view declaration) {
    const NativeEntry* entry = find_native_entry(declaration);
    return entry && entry->function->kernel && entry->function->is_parallel_safe() ? &entry->scalar
                                                                                   : nullptr;
}

const AggregateFunction* find_native_aggregate(std::string_view declaration) {
    const NativeEntry* entry = find_native_entry(declaration);
    return entry && entry->function->aggregate ? &entry->aggregate : nullptr;
}

bool is_native_window_function(const AggregateSpec& aggregate) {
    const NativeFunction* native =
        aggregate.oid >= kFirstUserOid ? find_native_function(aggregate.signature) : nullptr;
    return native && (native->traits & NativeFunction::kWindow);
}

std::unique_ptr<TypeInfo> make_native_type(Oid oid, std::string name, Oid array,
                                           std::string_view implementation) {
    auto type = std::make_unique<NativeTypeInfo>(oid, std::move(name), array);
    type->storage = 'x';
    type->native = find_extension_type(implementation);
    if (type->native) {
        type->native->describe(*type);
        ASSERT(type->print && type->send);  // output cannot fail, so its callers do not check
        type->delimiter = type->native->delimiter;
    } else {
        describe_bytea(*type);
        type->parse = {};
        type->receive = {};
    }
    return type;
}

const NativeType* native_type_of(const TypeInfo& type) {
    const auto* info = dynamic_cast<const NativeTypeInfo*>(&type);
    return info ? info->native : nullptr;
}

const RangeConstructors& range_constructors() {
    // The kernels of int4range() and int4multirange() take the range type from their result or arguments. That type is
    // missing from the signature in a plan fragment, so these functions stay in the session.
    const auto like = [](Oid built_in, const char* declaration) {
        const FunctionSpec& spec = *Registry::instance().scalar(built_in)->spec;
        NativeFunction function{declaration, spec.kernel, {}, NativeFunction::kUsesSession};
        if (spec.nulls == Nulls::kCalled) function.traits |= NativeFunction::kCalledOnNull;
        return function;
    };
    static const auto* const all = new RangeConstructors{
        like(3840, "range_constructor2(anyelement, anyelement) -> anyrange"),
        like(3841, "range_constructor3(anyelement, anyelement, text) -> anyrange"),
        like(4280, "multirange_constructor0() -> anymultirange"),
        like(4281, "multirange_constructor1(anyrange) -> anymultirange"),
        like(4282, "multirange_constructor2(anyarray) -> anymultirange")};
    return *all;
}

}  // namespace aerolith
