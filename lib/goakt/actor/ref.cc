#include "goakt/actor/ref.h"

#include "goakt/actor/lookup.h"

namespace goakt {

Ref::Ref(RefView view) {
  if (view.is_name())
    target_.emplace<std::string>(view.name());
  else if (view.grain() != nullptr)
    target_ = *view.grain();
  else
    target_ = *view.handle();
}

Ref Ref::parse(std::string_view text) {
  if (auto id = GrainId::from_text(text)) return *std::move(id);
  return text;
}

std::string Ref::to_string() const {
  if (grain() != nullptr) return grain()->text();
  if (handle() != nullptr) return text_form(handle()->path());
  // A grandchild of an actor that is called "grain" can also be found with a leading slash.
  const bool looks_like_grain =
      name()->starts_with(GrainId::kTextPrefix) && GrainId::from_text(*name());
  return looks_like_grain ? "/" + *name() : *name();
}

std::size_t Ref::hash() const {
  return std::hash<decltype(target_)>()(target_);
}

bool Ref::equals(const Ref& other) const {
  return target_ == other.target_;
}

}  // namespace goakt
