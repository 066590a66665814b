#include "catalog/range_constructors.h"

#include "functions/registry.h"

namespace aerolith {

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
