import{b as r,c as m}from"./chunk-XD5SD32V.js";import"./chunk-RUI5Q54D.js";import"./chunk-VVUXM4AF.js";export{r as Calendars,m as closedWords};
