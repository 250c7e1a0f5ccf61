import{b as r,c as m}from"./chunk-TUGWBG5A.js";import"./chunk-YWUUWD4W.js";import"./chunk-FW2DZ2SF.js";export{r as Calendars,m as closedWords};
