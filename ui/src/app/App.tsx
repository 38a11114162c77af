import { Loaded } from "../components/Loaded";
import { useIdentity } from "../state/identity";
import { session } from "../state/session";
import { useStore } from "../state/store";
import { Console } from "./Console";
import { SignInForm } from "./SignIn";

export function App() {
  const { token } = useStore(session);
  // It is unknown after each change of the token, so that no data of the previous caller stays on the page.
  const identity = useIdentity(token);
  if (identity.data && identity.data.role !== "none")
    return <Console caller={identity.data} problem={identity.problem} />;
  return (
    <main class="entrance">
      <div class="card padded">
        <h1 class="brand">
          <img src="/ui/icon.svg" alt="" /> goakt
        </h1>
        <Loaded from={identity}>{() => <SignInForm />}</Loaded>
      </div>
    </main>
  );
}
