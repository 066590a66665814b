#include "planner/physical/scan_rules.h"

namespace aerolith {

ScanRules::ScanRules(const LogicalScan& scan, const PathSearch& search)
    : scan_(scan), methods_(search.methods) {
    if (const PlanHints* hints = search.estimator.hints())
        hint_ = hints->find(Hint::Kind::kScan, relation_names(scan));
}

bool ScanRules::allows(const IndexDescriptor* index) const {
    if (!index) index = scan_.table->primary_key();
    return hint_->names.empty() ||
           (index && std::ranges::any_of(hint_->names, [&](const std::string& name) {
                return has_name(*index, name, methods_.partitioned_tables);
            }));
}

bool ScanRules::allows(const RowSearch& search) const {
    return search.parts.empty() ? allows(search.index)
                                : std::ranges::all_of(search.parts, [&](const RowSearch& part) {
                                      return allows(part);
                                  });
}

bool ScanRules::allows(const AccessPath& path, bool is_reversed) const {
    if (path.search)
        return hint_ ? hint_->allows(Hint::kBitmapScan) && allows(path.search->rows)
                     : methods_.bitmap_scan;
    if (path.by_ctid && hint_) return hint_->allows(Hint::kTidScan);
    const IndexDescriptor* index = path.nearest_index ? path.nearest_index : path.index;
    if (!index && path.range.equal.empty() && !path.range.low && !path.range.high &&
        !path.range.skips_first && !(hint_ && is_reversed))
        return hint_ ? hint_->allows(Hint::kSeqScan) : methods_.seq_scan;
    return hint_ ? hint_->allows(Hint::kIndexScan) && allows(index) : methods_.index_scan;
}

void ScanRules::add_substitutes(const ConditionList& conditions, const Estimator& estimator,
                                std::vector<AccessPath>& paths) const {
    if (hint_ ? hint_->allows(Hint::kIndexScan) : methods_.index_scan) return;
    std::erase_if(paths,
                  [&](const AccessPath& path) { return !path.search && !(hint_ && path.by_ctid); });
    std::ranges::move(access_paths(scan_, {}, estimator), std::inserter(paths, paths.begin()));
    if (!hint_ || !hint_->allows(Hint::kBitmapScan)) return;
    if (auto path = bitmap_path(scan_, conditions, estimator,
                                [this](const IndexDescriptor* index) { return allows(index); }))
        paths.push_back(std::move(*path));
}

}  // namespace aerolith
