import{b as r,c as m}from"./chunk-MPIVOK7M.js";import"./chunk-ZY35EDW3.js";import"./chunk-BFJ4Y4MD.js";export{r as Calendars,m as closedWords};
