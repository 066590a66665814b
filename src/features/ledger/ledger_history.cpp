#include "features/ledger/ledger_history.h"

namespace aerolith {
namespace {

/// Returns the highest attnum in a `define` entry, whose third field is like `1 id integer, 2 "a, b" numeric(5,2)`.
Result<std::int16_t> last_defined_column(const LedgerEntry& entry) {
    std::int16_t last = 0;
    for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields))) {
        bool is_quoted = false;
        for (std::size_t at = 0; number == 3 && at < text.size(); ++at) {
            if (at == 0 || (!is_quoted && text.substr(0, at).ends_with(", ")))
                std::from_chars(text.data() + at, text.data() + text.size(), last);
            is_quoted ^= text[at] == '"';
        }
    }
    return last;
}

/// Pairs the entries that begin and end row versions. An entry has no row identity, which a table rewrite would change,
/// so a version ends at the next unpaired removal of a row with the same values.
class LedgerHistory {
  public:
    /// Omits the versions that have no value for one of the `required` columns, which a policy would take for NULL.
    LedgerHistory(const std::vector<RelationPtr>& family, std::set<std::int16_t> required,
                  SessionContext& session)
        : root_(family[0]), required_(std::move(required)), session_(session) {
        for (const RelationPtr& table : family) {
            ids_.insert(ledger_table_id(*table));
            Member& member = members_[ledger_table_id(*table)];
            member.table = table;
            for (const ColumnDescriptor& column : root_->columns)
                if (!column.dropped && required_.contains(column.number))
                    member.last_required =
                        std::max(member.last_required, table->find_column(column.name)->number);
        }
    }

    Status read(std::int64_t first, std::int64_t last, LedgerResult& result) {
        LedgerStore ledger = statement_ledger(session_);
        TRY(ledger.scan(ids_, std::bind_front(&LedgerHistory::note_end, this)));
        return ledger.scan(ids_, [&](const LedgerEntry& entry) -> Status {
            if (!begins_version(entry.kind) || entry.is_erased || entry.time() > last) return {};
            const std::optional<std::int64_t> end = TRY(take_end(entry));
            if (end && *end <= first) return {};
            if (lacks_required_column(entry, end)) return {};
            std::vector<Value> row = TRY(values_of(entry));
            if (row.empty()) return {};
            append_entry_columns(entry, row);
            row.push_back(
                Value::of<std::int64_t>({type_oid::kTimestamptz}, end.value_or(INT64_MAX)));
            return result.add(row, entry.fields.size());
        });
    }

  private:
    struct Member {
        RelationPtr table;
        std::map<std::pair<Digest, std::uint64_t>, std::int64_t>
            removals;                                  // times, by values and position
        std::map<std::uint64_t, std::int64_t> resets;  // times, by position
        std::int16_t last_required = 0;                // the newest of the required columns
        std::uint64_t added_position = UINT64_MAX;  // of the first definition that has this column
        std::int64_t added_time = 0;
    };

    /// A version that outlived the transaction that added a column did have NULL in that column.
    bool lacks_required_column(const LedgerEntry& entry, std::optional<std::int64_t> end) const {
        const Member& member = members_.at(entry.table);
        if (member.last_required == 0 || entry.position > member.added_position) return false;
        return member.added_position == UINT64_MAX || (end && *end <= member.added_time);
    }

    /// Ignores dropped columns, which only the earlier entry of a pair may have.
    static Result<Digest> hash_values(const LedgerEntry& entry, const RelationDescriptor& table) {
        std::string live;
        for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields)))
            if (number > 0 && number < table.next_column && !table.column(number).dropped)
                append_ledger_field(number, text, live);
        return digest_of(live);
    }

    Status note_end(const LedgerEntry& entry) {
        Member& member = members_.at(entry.table);
        if (entry.kind == LedgerKind::kReset) member.resets[entry.position] = entry.time();
        if (entry.kind == LedgerKind::kDefine && entry.position < member.added_position &&
            TRY(last_defined_column(entry)) >= member.last_required) {
            member.added_position = entry.position;
            member.added_time = entry.time();
        }
        if (!ends_version(entry.kind) || entry.is_erased) return {};
        const Digest values = TRY(hash_values(entry, *member.table));
        member.removals[{values, entry.position}] = entry.time();
        return session_.eval().check_interrupts();
    }

    /// Returns the time at which the version ended, or nullopt if it is current.
    Result<std::optional<std::int64_t>> take_end(const LedgerEntry& entry) {
        Member& member = members_.at(entry.table);
        const auto reset = member.resets.upper_bound(entry.position);
        std::optional<std::int64_t> end;
        if (reset != member.resets.end()) end = reset->second;
        if (member.removals.empty()) return end;
        const Digest values = TRY(hash_values(entry, *member.table));
        const auto removal = member.removals.upper_bound({values, entry.position});
        if (removal != member.removals.end() && removal->first.first == values &&
            (!end || removal->first.second < reset->first)) {
            end = removal->second;
            member.removals.erase(removal);
        }
        return end;
    }

    /// Returns no values if that of a required column is not valid for the column's current type.
    Result<std::vector<Value>> values_of(const LedgerEntry& entry) {
        const RelationPtr& table = members_.at(entry.table).table;
        const std::vector<LedgerField> fields = TRY(split_ledger_fields(entry.fields));
        std::vector<Value> row;
        for (const ColumnDescriptor& column : root_->columns) {
            if (column.dropped) continue;
            const std::int16_t number =
                table == root_ ? column.number : table->find_column(column.name)->number;
            const auto field = std::ranges::find(fields, number, &LedgerField::number);
            row.push_back(field == fields.end() ? Value::null({column.type.oid})
                                                : TRY(parse(field->text, column)));
            if (field != fields.end() && row.back().is_null() && required_.contains(column.number))
                return std::vector<Value>();
        }
        row.push_back(Value::of({type_oid::kOid}, static_cast<std::int32_t>(table->oid)));
        return row;
    }

    /// An error would make the whole history unreadable after a type change, and could show a value that a policy hides.
    Result<Value> parse(std::string_view text, const ColumnDescriptor& column) {
        Result<Value> value = parse_ledger_value(text, {column.type.oid}, ledger_format());
        if (value.ok()) return value;
        TRY(session_.cancel_token().check());
        if (unreadable_.insert(column.number).second)
            session_.notice(Severity::kWarning,
                            fmt::format("earlier values of column \"{}\" are not valid for its "
                                        "current type and are shown as NULL",
                                        column.name));
        return Value::null({column.type.oid});
    }

    const RelationPtr root_;
    const std::set<std::int16_t> required_;
    SessionContext& session_;
    std::set<LedgerTableId> ids_;
    std::map<LedgerTableId, Member> members_;
    std::set<std::int16_t> unreadable_;
};

}  // namespace

Status read_ledger_versions(std::span<const Value> arguments, SessionContext& session,
                            LedgerResult& result) {
    const auto oid = static_cast<Oid>(arguments[0].as<std::int32_t>());
    const auto first = arguments[3].as<std::int64_t>();
    const auto last = arguments[2].as<bool>() ? first : arguments[4].as<std::int64_t>();
    const std::vector<RelationPtr> family =
        TRY(ledger_family(oid, arguments[1].as<bool>(), session.catalog()));
    if (first > last) return {};
    std::set<std::int16_t> required;
    for (auto numbers = arguments[5].as<std::string_view>(); !numbers.empty();
         numbers.remove_prefix(2))
        required.insert(static_cast<std::int16_t>(load_little<std::uint16_t>(numbers.data())));
    return LedgerHistory(family, std::move(required), session).read(first, last, result);
}

}  // namespace aerolith
