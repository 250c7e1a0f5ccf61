import{b as r,c as m}from"./chunk-UDTESKR7.js";import"./chunk-HWP3WJUF.js";import"./chunk-H7NKJQBE.js";export{r as Calendars,m as closedWords};
