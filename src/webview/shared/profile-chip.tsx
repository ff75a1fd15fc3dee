import type { ProfileChip } from "./heading";
import { Icon } from "./icons";
import { visibleText } from "./text";
import "./profile-chip.css";

/** The profile whose data a page shows. It is a button if the page can open in another one. */
export function ProfileBadge({ chip, onSwitch }: { readonly chip: ProfileChip; readonly onSwitch: () => void }) {
  const { name, access, color = "none", isProduction, switchLabel } = chip;
  const content = (
    <>
      <span class="profile-mark">{isProduction ? <Icon name="lock" /> : null}</span>
      <b class="text">{visibleText(name)}</b> <span class="profile-access text">{access}</span>
    </>
  );
  return switchLabel ? (
    <button
      type="button"
      class="profile-chip"
      data-color={color}
      title={`${name} · ${access}\n${switchLabel}`}
      onClick={onSwitch}
    >
      {content}
      <Icon name="chevron-down" />
    </button>
  ) : (
    <span class="profile-chip" data-color={color}>
      {content}
    </span>
  );
}
