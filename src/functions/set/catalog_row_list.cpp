// Set-returning catalog functions used by the information_schema views and by clients that run similar queries.
#include "functions/families.h"
#include "functions/misc/acl_item.h"
#include "functions/set/value_rows.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<std::unique_ptr<SetSource>> open_acl_rows(EvalContext& context,
                                                 std::span<const Value> arguments) {
    PendingRows rows;
    const ArrayView acl(arguments[0].as<std::string_view>());
    for (ArrayView::Cursor at = acl.elements(); at.next();) {
        if (at.is_null())
            return Error(SqlState::kNullValueNotAllowed, "ACL arrays must not contain null values");
        const ParsedAclItem item =
            TRY(parse_acl_item_text(at.datum().as<std::string_view>(), context));
        for (std::size_t bit = 0; bit < std::size(kAclPrivileges); ++bit)
            if (item.granted >> bit & 1)
                rows.push_back({Value::of({type_oid::kOid}, item.grantor),
                                Value::of({type_oid::kOid}, item.grantee),
                                Value::text(kAclPrivileges[bit].second),
                                Value::boolean((item.grantable >> bit & 1) != 0)});
    }
    return listed_rows(std::move(rows));
}

/// Splits "name=value" strings into rows of two columns. A string without '=' has a NULL value.
Result<std::unique_ptr<SetSource>> open_option_rows(EvalContext&,
                                                    std::span<const Value> arguments) {
    PendingRows rows;
    const ArrayView options(arguments[0].as<std::string_view>());
    for (ArrayView::Cursor option = options.elements(); option.next();) {
        if (option.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "null array element not allowed in this context");
        const auto text = option.datum().as<std::string_view>();
        const std::size_t equals = text.find('=');
        rows.push_back({Value::text(text.substr(0, equals)),
                        equals == text.npos ? Value::null({type_oid::kText})
                                            : Value::text(text.substr(equals + 1))});
    }
    return listed_rows(std::move(rows));
}

/// Returns the elements of an array with their 1-based positions.
class ArrayRows final : public SetSource {
  public:
    explicit ArrayRows(const Value& array)
        : array_(array.as<std::string_view>()), type_{type_info(array.type().oid).element} {}

    static Result<std::unique_ptr<SetSource>> open(EvalContext&, std::span<const Value> arguments) {
        return std::unique_ptr<SetSource>(new ArrayRows(arguments[0]));
    }
    Status next(EvalContext&, Chunk& out) override {
        out = {};
        out.columns.emplace_back(type_, kVectorSize);
        out.columns.emplace_back(Type{type_oid::kInt4}, kVectorSize);
        ArrayView view(array_);
        ArrayView::Cursor cursor = view.elements();
        for (std::int32_t at = 1; cursor.next() && out.size < kVectorSize; ++at) {
            if (at <= given_) continue;
            if (cursor.is_null())
                out.columns[0].set_null(out.size);
            else
                out.columns[0].set_value(
                    out.size, Value::from(type_, type_info(type_.oid).physical, cursor.datum()));
            out.columns[1].data<std::int32_t>()[out.size] = at;
            ++out.size;
            given_ = at;
        }
        return {};
    }

  private:
    std::string array_;
    Type type_;
    std::int32_t given_ = 0;
};

constexpr std::pair<std::string_view, Oid> kAclColumns[] = {{"grantor", type_oid::kOid},
                                                            {"grantee", type_oid::kOid},
                                                            {"privilege_type", type_oid::kText},
                                                            {"is_grantable", type_oid::kBool}};
constexpr std::pair<std::string_view, Oid> kArrayColumns[] = {{"x", type_oid::kAnyElement},
                                                              {"n", type_oid::kInt4}};

constexpr std::pair<std::string_view, Oid> kOptionColumns[] = {{"option_name", type_oid::kText},
                                                               {"option_value", type_oid::kText}};

constexpr SetFunctionSpec kCatalogRowSets[] = {
    {.oid = 2289,
     .signature = "pg_options_to_table(text[]) -> setof record",
     .summary = "Expands an array of name=value storage options into rows.",
     .columns = kOptionColumns,
     .open = open_option_rows},
    {.oid = 1689,
     .signature = "aclexplode(aclitem[]) -> setof record",
     .summary = "Expands an access control list into one row per privilege.",
     .columns = kAclColumns,
     .volatility = Volatility::kStable,
     .open = open_acl_rows},
    {.oid = 15901,
     .signature = "information_schema._pg_expandarray(anyarray) -> setof record",
     .summary = "Expands an array into one row per element, with its position.",
     .columns = kArrayColumns,
     .open = ArrayRows::open},
};

}  // namespace

std::span<const SetFunctionSpec> catalog_row_set_functions() {
    return kCatalogRowSets;
}

}  // namespace aerolith
