#include "types/behaviours.h"
#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

template <class T>
struct FullTextType {
    static T of(Datum value) { return T::decode(value.as<std::string_view>()).value(); }
    static std::string key_of(Datum value) {
        std::string key;
        of(value).encode_key(key);
        return key;
    }
    static Result<Datum> stored(Result<T> value, std::string& bytes) {
        TRY(TRY(std::move(value)).encode(bytes));
        return Datum();
    }
    static void describe(TypeInfo& type) {
        type.parse = [](std::string_view text, std::int32_t, const FormatSettings&,
                        std::string& bytes) { return stored(T::parse(text), bytes); };
        type.receive = [](std::string_view wire, std::int32_t, std::string& bytes) {
            return stored(T::decode(wire), bytes);
        };
        type.print = [](Datum value, const FormatSettings&, std::string& out) {
            of(value).print(out);
        };
        type.send = [](Datum value, std::string& out) { out += value.as<std::string_view>(); };
        type.compare = [](Datum left, Datum right) {
            return std::clamp(key_of(left).compare(key_of(right)), -1, 1);
        };
        type.hash = [](Datum value) { return hash_bytes(key_of(value)); };
        type.encode_key = [](Datum value, std::string& out) { of(value).encode_key(out); };
    }
};

}  // namespace
}  // namespace aerolith::fts

namespace aerolith {

void describe_tsvector(TypeInfo& type) {
    using Described = fts::FullTextType<fts::TsVector>;
    Described::describe(type);
    type.receive = [](std::string_view wire, std::int32_t, std::string& bytes) {
        return Described::stored(fts::TsVector::from_wire(wire), bytes);
    };
    type.send = [](Datum value, std::string& out) {
        out += fts::TsVector::wire_form(value.as<std::string_view>());
    };
}

void describe_tsquery(TypeInfo& type) {
    fts::FullTextType<fts::TsQuery>::describe(type);
}

void describe_gtsvector(TypeInfo& type) {
    describe_void(type);
    type.parse = [](std::string_view, std::int32_t, const FormatSettings&,
                    std::string&) -> Result<Datum> {
        return Error(SqlState::kFeatureNotSupported, "gtsvector_in not implemented");
    };
    type.receive = [](std::string_view, std::int32_t, std::string&) -> Result<Datum> {
        return Error(SqlState::kUndefinedFunction,
                     "no binary input function available for type gtsvector");
    };
}

}  // namespace aerolith
