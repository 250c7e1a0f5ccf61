import{b as r,c as m,d as p,e as t,f as e}from"./chunk-R5OSRIP5.js";import"./chunk-BFJ4Y4MD.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
