import{b as r,c as m,d as p,e as t,f as e}from"./chunk-JLNK3BB7.js";import"./chunk-PSDYJ6DB.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
