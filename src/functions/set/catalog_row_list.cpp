// Set-returning catalog functions used by the information_schema views and by clients that run similar queries.
#include "functions/families.h"
#include "functions/misc/acl_item.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

class AclRows final : public SetSource {
  public:
    static Result<std::unique_ptr<SetSource>> open(EvalContext& context,
                                                   std::span<const Value> arguments) {
        auto rows = std::make_unique<AclRows>();
        ArrayView view(arguments[0].as<std::string_view>());
        for (ArrayView::Cursor item = view.elements(); item.next();) {
            if (item.is_null())
                return Error(SqlState::kNullValueNotAllowed,
                             "ACL arrays must not contain null values");
            TRY(rows->add(item.datum().as<std::string_view>(), context));
        }
        return std::unique_ptr<SetSource>(std::move(rows));
    }

    Status next(EvalContext&, Chunk& out) override {
        out = {};
        for (Oid type : {type_oid::kOid, type_oid::kOid, type_oid::kText, type_oid::kBool})
            out.columns.emplace_back(Type{type}, kVectorSize);
        for (; given_ < grants_.size() && out.size < kVectorSize; ++given_, ++out.size) {
            const Grant& grant = grants_[given_];
            out.columns[0].data<std::int32_t>()[out.size] = grant.grantor;
            out.columns[1].data<std::int32_t>()[out.size] = grant.grantee;
            out.columns[2].set_value(out.size, Value::text(grant.privilege));
            out.columns[3].set_value(out.size, Value::boolean(grant.grantable));
        }
        return {};
    }

  private:
    struct Grant {
        std::int32_t grantor, grantee;
        std::string_view privilege;
        bool grantable;
    };

    Status add(std::string_view text, EvalContext& context) {
        const ParsedAclItem item = TRY(parse_acl_item_text(text, context));
        for (std::size_t bit = 0; bit < std::size(kAclPrivileges); ++bit)
            if (item.granted >> bit & 1)
                grants_.push_back({item.grantor, item.grantee, kAclPrivileges[bit].second,
                                   (item.grantable >> bit & 1) != 0});
        return {};
    }

    std::vector<Grant> grants_;
    std::size_t given_ = 0;
};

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

constexpr SetFunctionSpec kCatalogRowSets[] = {
    {.oid = 1689,
     .signature = "aclexplode(aclitem[]) -> setof record",
     .summary = "Expands an access control list into one row per privilege.",
     .columns = kAclColumns,
     .volatility = Volatility::kStable,
     .open = AclRows::open},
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
